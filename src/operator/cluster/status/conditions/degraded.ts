import { quoted } from '../../../../api/condition-reasons.ts';
import { needsHuman, saysDataDiffers } from '../../../../resources/diagnosis/attention.ts';
import type { ObservedCluster, ObservedPod } from '../../../../resources/read/observed-cluster.ts';
import { formationOf } from '../../members/formation.ts';
import {
  freshStatus,
  isSilent,
  saysItServes,
  servesClients,
  whyUnhealthy,
} from '../../members/member-health.ts';
import { mayVote, membershipOf } from '../../members/membership.ts';
import { whyPodsAreMissing } from '../../members/missing-pods.ts';
import { podReport } from '../../members/pod-report.ts';
import { wantedSize } from '../../plan/plan-size.ts';
import type { Finding } from './conditions.ts';
import { recordRemedy } from './failure.ts';

type Part = Pick<Finding, 'reason' | 'message'>;

/**
 * The condition Degraded: whether something of a formed cluster is missing or broken. The worst comes first, and the
 * message names everything.
 */
export function degraded(observed: ObservedCluster): Finding {
  if (formationOf(observed) !== 'Formed' || wantedSize(observed) === 0) {
    return answer('False', {
      reason: 'NotRunning',
      message: 'No member is expected to serve now.',
    });
  }
  const parts = [
    ...complaints(observed, saysDataDiffers),
    ...recordGone(observed),
    ...votersUnhealthy(observed),
    ...complaints(observed, (reason) => needsHuman(reason) && !saysDataDiffers(reason)),
    ...silent(observed),
  ];
  const [worst] = parts;
  if (worst !== undefined) {
    const message = parts.map((part) => part.message).join(' ');
    return answer('True', { reason: worst.reason, message });
  }
  return membershipOf(observed).source === 'nobody'
    ? answer('Unknown', { reason: 'MembersUnknown', message: 'No agent has reported the member list yet.' })
    : answer('False', { reason: 'AllVotersServe', message: 'Every voter serves.' });
}

function answer(status: Finding['status'], part: Part): Finding {
  return { type: 'Degraded', status, ...part };
}

function complaints(observed: ObservedCluster, matters: (reason: string) => boolean): readonly Part[] {
  return observed.pods.flatMap((pod) => {
    const reason = freshStatus(observed, pod)?.decision.reason;
    const message = podReport(observed, pod);
    return reason !== undefined && message !== undefined && matters(reason)
      ? [{ reason: quoted(reason), message }]
      : [];
  });
}

/** Without the record, members go on and restart, but none can join or be repaired. */
function recordGone(observed: ObservedCluster): readonly Part[] {
  return observed.record.kind === 'present'
    ? []
    : [{ reason: 'FormationUnknown', message: recordRemedy(observed) }];
}

/**
 * Voters that shall stay and do not serve. If all kubelets report them ready, the leader's agent may still know
 * better: it sees a failure sooner, and network partitions that no kubelet sees.
 */
function votersUnhealthy(observed: ObservedCluster): readonly Part[] {
  const size = wantedSize(observed);
  const voters = membershipOf(observed).members.filter(
    (member) => mayVote(member) && (member.ordinal ?? 0) < size,
  );
  const sick = voters.flatMap(({ name }) => {
    const pod = observed.pods.find((each) => each.name === name);
    return pod !== undefined && serves(observed, pod) ? [] : [whyDown(observed, name, pod)];
  });
  return sick.length === 0
    ? complaints(observed, (reason) => reason === 'MemberUnhealthy')
    : [
        {
          reason: 'VotersUnhealthy',
          message: `${sick.length} of ${voters.length} voters ${sick.length === 1 ? 'does' : 'do'} not serve: ${sick.join(', ')}.${causeOf(observed)}`,
        },
      ];
}

/** What Kubernetes says of Pods that do not run; what agents say is told by itself. */
function causeOf(observed: ObservedCluster): string {
  const stuck = observed.pods.find(({ problem }) => problem !== undefined);
  const cause =
    whyPodsAreMissing(observed)?.message ?? (stuck === undefined ? undefined : podReport(observed, stuck));
  return cause === undefined ? '' : ` ${cause}`;
}

/** By its kubelet or by its agent; after a start, the agent reports it sooner. */
function serves(observed: ObservedCluster, pod: ObservedPod): boolean {
  const status = freshStatus(observed, pod);
  return (
    servesClients(observed, pod) || (!pod.deleting && status !== undefined && saysItServes(observed, status))
  );
}

function whyDown(observed: ObservedCluster, name: string, pod: ObservedPod | undefined): string {
  return `${name} (${pod === undefined ? 'it has no Pod' : whyUnhealthy(observed, pod)})`;
}

/** etcd serves without its agent, but cannot restart, join or leave. */
function silent(observed: ObservedCluster): readonly Part[] {
  const names = observed.pods
    .filter((pod) => servesClients(observed, pod) && isSilent(observed, pod))
    .map(({ name }) => name);
  return names.length === 0
    ? []
    : [
        {
          reason: 'AgentsSilent',
          message: `The agent${names.length === 1 ? '' : 's'} of ${names.join(', ')} ${names.length === 1 ? 'does' : 'do'} not answer; etcd still serves there.`,
        },
      ];
}
