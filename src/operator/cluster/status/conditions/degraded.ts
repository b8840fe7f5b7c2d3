import { asExternalReason } from '../../../../api/condition-reasons.ts';
import { desiredSizeOf } from '../../../../cluster/desired-spec.ts';
import { formationOf } from '../../../../cluster/members/cluster-formation-state.ts';
import { podReport, whyPodsAreMissing } from '../../../../cluster/members/describe-pod-state.ts';
import { mayVote, membershipOf } from '../../../../cluster/members/last-known-member-list.ts';
import {
  agentReportsServing,
  freshStatus,
  isAgentUnresponsive,
  servesClients,
  whyUnhealthy,
} from '../../../../cluster/members/member-health.ts';
import { hasSourceMark } from '../../../../model/migration/source-members.ts';
import {
  isDataMismatchReason,
  needsManualIntervention,
} from '../../../../resources/diagnosis/classify-agent-reasons.ts';
import type { ObservedCluster, ObservedPod } from '../../../../resources/read/observed-cluster.ts';
import { isMigrating } from '../../plan/plan-migration.ts';
import { recordRemedy } from './failed-phase-cause.ts';
import type { Verdict } from './format-status-conditions.ts';
import { verdict } from './format-status-conditions.ts';

type Part = Pick<Verdict, 'reason' | 'message'>;

/**
 * Returns the Degraded condition: whether any part of a formed cluster is missing or broken. The reason is that of the
 * most severe problem, and the message lists all problems.
 */
export function degradedCondition(observed: ObservedCluster): Verdict {
  if (formationOf(observed) !== 'Formed' || desiredSizeOf(observed) === 0) {
    return verdict(
      'False',
      'NotRunning',
      'No members are expected to be serving, because the cluster is hibernated or not formed yet.',
    );
  }
  const parts = [
    ...agentProblems(observed, isDataMismatchReason),
    ...recordProblems(observed),
    ...votersUnhealthy(observed),
    ...agentProblems(observed, (reason) => needsManualIntervention(reason) && !isDataMismatchReason(reason)),
    ...unresponsiveAgents(observed),
  ];
  const [worst] = parts;
  if (worst !== undefined) {
    const message = parts.map((part) => part.message).join(' ');
    return verdict('True', worst.reason, message);
  }
  return membershipOf(observed).source === 'none'
    ? verdict('Unknown', 'MembersUnknown', 'No agent has reported the member list yet.')
    : verdict('False', 'AllVotersServe', 'All voting members are serving.');
}

function agentProblems(observed: ObservedCluster, matters: (reason: string) => boolean): readonly Part[] {
  return observed.pods.flatMap((pod) => {
    const reason = freshStatus(observed, pod)?.decision.reason;
    const message = podReport(observed, pod);
    return reason !== undefined && message !== undefined && matters(reason)
      ? [{ reason: asExternalReason(reason), message }]
      : [];
  });
}

/**
 * Reports a missing or unreadable formation record. Members keep running and can restart, but none can join or be
 * repaired.
 */
function recordProblems(observed: ObservedCluster): readonly Part[] {
  return observed.record.kind === 'present'
    ? []
    : [{ reason: 'FormationUnknown', message: recordRemedy(observed) }];
}

/**
 * Reports voters that should remain in the cluster and are not serving. Even if all Pods are ready, the leader's agent
 * may report a problem: it detects failures sooner, and detects network partitions that no kubelet sees.
 */
function votersUnhealthy(observed: ObservedCluster): readonly Part[] {
  // A scale-down can be on hold, and the Pods can show it before the StatefulSet does.
  const isLeaving = (ordinal: number): boolean =>
    ordinal >= desiredSizeOf(observed) &&
    (ordinal >= (observed.statefulSet?.replicas ?? 0) ||
      observed.pods.some((pod) => pod.ordinal === ordinal && pod.deleting && !pod.isNodeLost));
  const voters = membershipOf(observed).members.filter(
    (member) =>
      mayVote(member) &&
      !isLeaving(member.ordinal ?? 0) &&
      !hasSourceMark(member.name) &&
      (member.role !== 'Unstarted' || !isMigrating(observed)),
  );
  const unhealthy = voters.flatMap(({ name }) => {
    const pod = observed.pods.find((each) => each.name === name);
    if (pod === undefined) {
      return `${name} (Pod does not exist)`;
    }
    return serves(observed, pod) ? [] : `${name} (${whyUnhealthy(observed, pod)})`;
  });
  if (unhealthy.length === 0) {
    return agentProblems(observed, (reason) => reason === 'MemberUnhealthy');
  }
  const message = `${unhealthy.length} of ${voters.length} voting members ${unhealthy.length === 1 ? 'is' : 'are'} not serving: ${unhealthy.join(', ')}.${causeOf(observed)}`;
  return [{ reason: 'VotersUnhealthy', message }];
}

/**
 * Returns what Kubernetes reports about Pods that are not running. Problems that agents report are added separately.
 */
function causeOf(observed: ObservedCluster): string {
  const stuck = observed.pods.find(({ problem, isNodeLost }) => problem !== undefined || isNodeLost);
  const cause =
    whyPodsAreMissing(observed)?.message ?? (stuck === undefined ? undefined : podReport(observed, stuck));
  return cause === undefined ? '' : ` ${cause}`;
}

/**
 * Returns whether the readiness probe or the agent shows that the member is serving. After a start, the agent reports
 * sooner.
 */
function serves(observed: ObservedCluster, pod: ObservedPod): boolean {
  return servesClients(observed, pod) || (!pod.deleting && agentReportsServing(observed, pod));
}

/** Reports agents that are not responding. etcd keeps serving without its agent, but cannot restart, join or leave. */
function unresponsiveAgents(observed: ObservedCluster): readonly Part[] {
  const names = observed.pods
    .filter((pod) => servesClients(observed, pod) && isAgentUnresponsive(observed, pod))
    .map(({ name }) => name);
  const message = `The agent${names.length === 1 ? '' : 's'} of ${names.join(', ')} ${names.length === 1 ? 'is' : 'are'} not responding, but etcd is still serving clients.`;
  return names.length === 0 ? [] : [{ reason: 'AgentsSilent', message }];
}
