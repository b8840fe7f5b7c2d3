/** Which members vote, lead and serve, by the reports of the agents and the probes of the kubelets. */
import type { AgentStatus } from '../../../model/agent-status.ts';
import { getsDataBack, missesQuorum } from '../../../resources/diagnosis/attention.ts';
import type { AgentReport, ObservedCluster, ObservedPod } from '../../../resources/read/observed-cluster.ts';
import { FIRST_ANSWER_MS_MAX } from '../observe/agent-watch.ts';
import { clusterIdOf, generationOf } from './formation.ts';

/** A report older than this says nothing about now: agents answer at least every 20 s. */
const REPORT_MS_MAX = 45_000;
/** After an agent's last answer: 20 s until the next is due, 55 s for Kubernetes to notice a lost node, and a margin. */
const NODE_NOTICED_MS_MAX = 90_000;

type At = Pick<ObservedCluster, 'nowMs'>;

/** The agent's status, if it is recent enough to rely on. */
export function freshStatus({ nowMs }: At, pod: ObservedPod): AgentStatus | undefined {
  const { agent } = pod;
  return agent.kind === 'heard' && agent.reachable && nowMs - agent.heardAtMs <= REPORT_MS_MAX
    ? ofThisPod(pod, agent)
    : undefined;
}

/** The agent's status, however old. */
export function lastStatus(pod: ObservedPod): AgentStatus | undefined {
  return pod.agent.kind === 'heard' ? ofThisPod(pod, pod.agent) : undefined;
}

/** By now the address may belong to another Pod. */
function ofThisPod(
  pod: ObservedPod,
  { status }: Extract<AgentReport, { kind: 'heard' }>,
): AgentStatus | undefined {
  return status.podUid === pod.uid ? status : undefined;
}

/** Whether the agent was asked and did not answer. */
export function isSilent(observed: At, pod: ObservedPod): boolean {
  if (pod.agent.kind === 'heard') {
    return freshStatus(observed, pod) === undefined;
  }
  const { askedSinceMs } = pod.agent;
  return askedSinceMs !== undefined && observed.nowMs - askedSinceMs > FIRST_ANSWER_MS_MAX;
}

/** Whether the agent reports that its etcd is a voter of this cluster and follows a leader. */
export function saysItServes(observed: ObservedCluster, status: AgentStatus): boolean {
  const { etcd, decision } = status;
  return (
    etcd.state === 'running' &&
    !etcd.isLearner &&
    etcd.leaderId !== null &&
    !isForeign(observed, status) &&
    !missesQuorum(decision.reason)
  );
}

/** Whether any member serves: its kubelet has just read with a quorum, or its agent says so, which it does sooner. */
export function anybodyServes(observed: ObservedCluster, byKubelet: typeof mayServe): boolean {
  return observed.pods.some((pod) => {
    const status = freshStatus(observed, pod);
    return byKubelet(observed, pod) || (status !== undefined && saysItServes(observed, status));
  });
}

/**
 * Whether the agent has no data of the formed cluster, and no way to it yet. Agents and the record are heard in any order:
 * a volume that was empty before the cluster was formed, or as its member began to join, may hold data by now.
 */
export function waitsWithoutData(observed: ObservedCluster, status: AgentStatus): boolean {
  const { etcd, hasData, formation, generation, decision } = status;
  return (
    etcd.state === 'at-gate' &&
    !hasData &&
    formation === 'Formed' &&
    generation === (generationOf(observed) ?? generation) &&
    decision.stage === 'gated' &&
    !getsDataBack(decision.reason)
  );
}

/** Whether this Pod's member serves clients, as status tells it. What destroys asks `mayServe`. */
export function servesClients(observed: ObservedCluster, pod: ObservedPod): boolean {
  return mayServe(observed, pod) && readinessDoubtedUntilMs(observed, pod) === undefined;
}

/**
 * A Pod on a lost node stays ready until Kubernetes notices. So its readiness is in doubt where its agent has just
 * fallen silent and the voters that answer have no quorum. Undefined: it is not.
 */
export function readinessDoubtedUntilMs(observed: ObservedCluster, pod: ObservedPod): number | undefined {
  const silentSinceMs = pod.agent.kind === 'heard' ? pod.agent.heardAtMs : pod.agent.askedSinceMs;
  if (!pod.ready || !isSilent(observed, pod) || silentSinceMs === undefined) {
    return undefined;
  }
  const voters = observed.pods
    .flatMap((each) => freshStatus(observed, each) ?? [])
    .filter((status) => status.etcd.state === 'running' && !saysItCannotServe(observed, status));
  const isMissed = voters.length > 0 && voters.every(({ decision }) => missesQuorum(decision.reason));
  const untilMs = silentSinceMs + NODE_NOTICED_MS_MAX;
  return isMissed && observed.nowMs < untilMs ? untilMs : undefined;
}

/**
 * Whether this Pod's member may serve clients. The kubelet finds out by a read that needs a quorum. A recent report of
 * the agent may contradict it, but a missing report does not: etcd serves without its agent.
 */
export function mayServe(observed: ObservedCluster, pod: ObservedPod): boolean {
  const status = freshStatus(observed, pod);
  return pod.ready && !pod.deleting && (status === undefined || !saysItCannotServe(observed, status));
}

/** An agent that has just started reports `absent` until it has looked. */
function saysItCannotServe(observed: ObservedCluster, status: AgentStatus): boolean {
  const { state, isLearner } = status.etcd;
  return (state !== 'running' && state !== 'absent') || isLearner || isForeign(observed, status);
}

function isForeign(observed: ObservedCluster, { etcd }: AgentStatus): boolean {
  const clusterId = clusterIdOf(observed);
  return clusterId !== undefined && etcd.clusterId !== null && etcd.clusterId !== clusterId;
}

/** Whether this Pod's member is known to vote and to serve, by its readiness and by its agent's report. */
export function isHealthyVoter(observed: ObservedCluster, pod: ObservedPod): boolean {
  const status = freshStatus(observed, pod);
  return (
    status !== undefined &&
    servesClients(observed, pod) &&
    saysItServes(observed, status) &&
    status.decision.stage === 'serving'
  );
}

/** What keeps a Pod's member from being a healthy voter, in a clause. */
export function whyUnhealthy(observed: ObservedCluster, pod: ObservedPod): string {
  if (pod.deleting) {
    return 'its Pod is being deleted';
  }
  if (pod.problem !== undefined) {
    return pod.problem.reason;
  }
  if (readinessDoubtedUntilMs(observed, pod) !== undefined) {
    return 'its agent does not answer, though Kubernetes still calls its Pod ready';
  }
  const status = freshStatus(observed, pod);
  if (status === undefined) {
    return isSilent(observed, pod) ? 'its agent does not answer' : 'its agent has not answered yet';
  }
  return saysItServes(observed, status) && status.decision.stage === 'serving'
    ? 'its Pod is not ready'
    : status.decision.reason;
}

/** The leader's member ID, from the report with the highest raft term; undefined while no agent names one. */
export function leaderIdOf(observed: ObservedCluster): string | undefined {
  let best: { readonly id: string; readonly term: bigint } | undefined;
  for (const pod of observed.pods) {
    const status = freshStatus(observed, pod);
    const id = status?.etcd.leaderId ?? undefined;
    if (status?.etcd.state === 'running' && id !== undefined && !isForeign(observed, status)) {
      const term = raftNumber(status.etcd.raftTerm) ?? 0n;
      best = best === undefined || term > best.term ? { id, term } : best;
    }
  }
  return best?.id;
}

/** Whether the member in this Pod has this ID, by its agent's report. */
export function isMember(observed: At, pod: ObservedPod, id: string | undefined): boolean {
  const status = freshStatus(observed, pod);
  return id !== undefined && status?.etcd.state === 'running' && status.etcd.memberId === id;
}

/** A raft term or index as a number; undefined if the text is not one. */
export function raftNumber(text: string): bigint | undefined {
  return /^[0-9]{1,20}$/.test(text) ? BigInt(text) : undefined;
}
