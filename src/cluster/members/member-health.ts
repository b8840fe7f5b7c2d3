/** Determines which members vote, lead and serve, from agent reports and kubelet readiness probes. */
import type { AgentStatus } from '../../model/agent-status.ts';
import {
  isNoQuorumReason,
  isRestoreRollbackReason,
} from '../../resources/diagnosis/classify-agent-reasons.ts';
import type { ObservedCluster, ObservedPod } from '../../resources/read/observed-cluster.ts';
import { FIRST_ANSWER_MS_MAX } from '../../resources/read/observed-cluster.ts';
import { clusterIdOf, generationOf } from './cluster-formation-state.ts';

/** An older report is stale: agents respond at least every 20 s. */
const REPORT_MS_MAX = 45_000;
/**
 * Counted from an agent's last response: 20 s until the next response is due, 55 s for Kubernetes to notice a lost
 * node, and a margin.
 */
const NODE_NOTICED_MS_MAX = 90_000;

type At = Pick<ObservedCluster, 'nowMs'>;

/** Returns the agent's status if the Pod exists and the status is recent enough to rely on. */
export function freshStatus({ nowMs }: At, pod: ObservedPod | undefined): AgentStatus | undefined {
  return pod?.agent.kind === 'heard' && pod.agent.reachable && nowMs - pod.agent.reportedAtMs <= REPORT_MS_MAX
    ? lastStatus(pod)
    : undefined;
}

/** Returns the recent statuses of all agents. */
export function freshStatuses(observed: ObservedCluster): readonly AgentStatus[] {
  return observed.pods.flatMap((pod) => freshStatus(observed, pod) ?? []);
}

/**
 * Returns the agent's last status, regardless of its age. A status from another Pod is ignored, because the IP address
 * may have been reassigned.
 */
export function lastStatus({ agent, uid }: ObservedPod): AgentStatus | undefined {
  return agent.kind === 'heard' && agent.status.podUid === uid ? agent.status : undefined;
}

/** Returns for how long the agent's decision had been unchanged at the time of this report, on the agent's own clock. */
export function msInDecision({ observedAt, decision }: AgentStatus): number {
  return Date.parse(observedAt) - Date.parse(decision.since);
}

/** Returns when the agent last reported, or else when it was first polled. Returns undefined if it was never polled. */
export function noReportSinceMs({ agent }: ObservedPod): number | undefined {
  return agent.kind === 'heard' ? agent.reportedAtMs : agent.polledSinceMs;
}

/** Returns whether the agent has not responded for so long that Kubernetes would have noticed the loss of its node. */
export function wouldNodeLossShow({ nowMs }: At, pod: ObservedPod): boolean {
  return nowMs - (noReportSinceMs(pod) ?? nowMs) > NODE_NOTICED_MS_MAX;
}

/** Returns whether the agent was polled and did not respond. */
export function isAgentUnresponsive(observed: At, pod: ObservedPod): boolean {
  if (pod.agent.kind === 'heard') {
    return freshStatus(observed, pod) === undefined;
  }
  const { polledSinceMs } = pod.agent;
  return polledSinceMs !== undefined && observed.nowMs - polledSinceMs > FIRST_ANSWER_MS_MAX;
}

/** Returns whether the agent reports that its etcd is a voter of this cluster and has a leader. */
export function reportsServing(observed: ObservedCluster, status: AgentStatus): boolean {
  const { etcd, decision } = status;
  return (
    etcd.state === 'running' &&
    !etcd.isLearner &&
    etcd.leaderId !== null &&
    !isInOtherCluster(observed, status) &&
    !isNoQuorumReason(decision.reason) &&
    decision.reason !== 'EtcdUnresponsive'
  );
}

/** Like `reportsServing`, for the recent status of this Pod's agent. */
export function agentReportsServing(observed: ObservedCluster, pod: ObservedPod): boolean {
  const status = freshStatus(observed, pod);
  return status !== undefined && reportsServing(observed, status);
}

/**
 * Returns whether any member is serving, according to its readiness probe (a quorum read) or to its agent, which
 * reports sooner.
 */
export function isAnyMemberServing(observed: ObservedCluster, byKubelet: typeof mayServe): boolean {
  return observed.pods.some((pod) => byKubelet(observed, pod) || agentReportsServing(observed, pod));
}

/**
 * Returns whether the agent has no data of the formed cluster and cannot get any yet. Agent reports and record updates
 * arrive in any order, so a report of an empty volume does not count if it dates from before the cluster was formed or
 * before the member was listed.
 */
export function waitsWithoutData(observed: ObservedCluster, status: AgentStatus): boolean {
  const { etcd, hasData, formation, generation, decision, members } = status;
  return (
    (members.length === 0 ||
      members.some(({ name, peerUrl }) => name === status.name || peerUrl === status.peerUrl)) &&
    etcd.state === 'at-gate' &&
    !hasData &&
    formation === 'Formed' &&
    generation === (generationOf(observed) ?? generation) &&
    decision.stage === 'gated' &&
    !isRestoreRollbackReason(decision.reason)
  );
}

/**
 * Returns whether this Pod's member is serving clients, for use in the status. Destructive decisions use `mayServe`.
 */
export function servesClients(observed: ObservedCluster, pod: ObservedPod): boolean {
  return mayServe(observed, pod) && readinessDoubtedUntilMs(observed, pod) === undefined;
}

/**
 * Returns until when this Pod's readiness is in doubt, or undefined if it is not. A Pod on a lost node stays ready
 * until Kubernetes notices the loss. So readiness is in doubt if the agent recently stopped responding and the voters
 * that do respond have no quorum.
 */
export function readinessDoubtedUntilMs(observed: ObservedCluster, pod: ObservedPod): number | undefined {
  const unresponsiveSinceMs = noReportSinceMs(pod);
  if (!pod.ready || !isAgentUnresponsive(observed, pod) || unresponsiveSinceMs === undefined) {
    return undefined;
  }
  const voters = freshStatuses(observed).filter(
    (status) => status.etcd.state === 'running' && !reportsNotServing(observed, status),
  );
  const lacksQuorum = voters.length > 0 && voters.every(({ decision }) => isNoQuorumReason(decision.reason));
  const untilMs = unresponsiveSinceMs + NODE_NOTICED_MS_MAX;
  return lacksQuorum && observed.nowMs < untilMs ? untilMs : undefined;
}

/**
 * Returns whether this Pod's member may be serving clients. The readiness probe checks this with a quorum read. A
 * recent agent report can override the probe, but a missing report cannot, because etcd keeps serving without its
 * agent.
 */
export function mayServe(observed: ObservedCluster, pod: ObservedPod): boolean {
  const status = freshStatus(observed, pod);
  return pod.ready && !pod.deleting && (status === undefined || !reportsNotServing(observed, status));
}

/**
 * Returns whether the report rules out that the member is serving. The state `absent` does not, because a newly started
 * agent reports it until it has checked etcd.
 */
function reportsNotServing(observed: ObservedCluster, status: AgentStatus): boolean {
  const { state, isLearner } = status.etcd;
  return (state !== 'running' && state !== 'absent') || isLearner || isInOtherCluster(observed, status);
}

function isInOtherCluster(observed: ObservedCluster, { etcd }: AgentStatus): boolean {
  const clusterId = clusterIdOf(observed);
  return clusterId !== undefined && etcd.clusterId !== null && etcd.clusterId !== clusterId;
}

/** Returns whether both the Pod's readiness and the agent's report show that the member is a serving voter. */
export function isHealthyVoter(observed: ObservedCluster, pod: ObservedPod): boolean {
  const isServing = servesClients(observed, pod) && agentReportsServing(observed, pod);
  return isServing && freshStatus(observed, pod)?.decision.stage === 'serving';
}

/** Returns why a Pod's member is not a healthy voter, as a clause or a reason. */
export function whyUnhealthy(observed: ObservedCluster, pod: ObservedPod): string {
  if (pod.isNodeLost) {
    return `node ${pod.nodeName} is not responding`;
  }
  if (pod.deleting) {
    return 'Pod is being deleted';
  }
  if (pod.problem !== undefined) {
    return pod.problem.reason;
  }
  if (readinessDoubtedUntilMs(observed, pod) !== undefined) {
    return 'agent is not responding, although Kubernetes still reports the Pod as ready';
  }
  const status = freshStatus(observed, pod);
  if (status === undefined) {
    return isAgentUnresponsive(observed, pod) ? 'agent is not responding' : 'agent has not responded yet';
  }
  return reportsServing(observed, status) && status.decision.stage === 'serving'
    ? 'Pod is not ready'
    : status.decision.reason;
}

/**
 * Returns the leader's member ID from the report with the highest raft term, or undefined if no agent reports a leader.
 */
export function leaderIdOf(observed: ObservedCluster): string | undefined {
  let best: { readonly id: string; readonly term: bigint } | undefined;
  for (const status of freshStatuses(observed)) {
    const { state, leaderId: id, raftTerm } = status.etcd;
    if (state === 'running' && id !== null && !isInOtherCluster(observed, status)) {
      const term = raftNumber(raftTerm) ?? 0n;
      best = best === undefined || term > best.term ? { id, term } : best;
    }
  }
  return best?.id;
}

/** Returns whether the agent reports that the member in this Pod has this ID. */
export function isMember(observed: At, pod: ObservedPod, id: string | undefined): boolean {
  const status = freshStatus(observed, pod);
  return id !== undefined && status?.etcd.state === 'running' && status.etcd.memberId === id;
}

/** Parses a raft term or index. Returns undefined if the text is not a number. */
export function raftNumber(text: string): bigint | undefined {
  return /^[0-9]{1,20}$/.test(text) ? BigInt(text) : undefined;
}
