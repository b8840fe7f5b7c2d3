/** Tells members that are starting from a quorum that is lost. */
import type { ConditionReason } from '../../../api/condition-reasons.ts';
import type { AgentStatus } from '../../../model/agent-status.ts';
import { quorumOf } from '../../../model/member.ts';
import { missesQuorum } from '../../../resources/diagnosis/attention.ts';
import type { ObservedCluster, ObservedPod } from '../../../resources/read/observed-cluster.ts';
import { generationOf } from './formation.ts';
import { freshStatus, isSilent, waitsWithoutData } from './member-health.ts';
import { mayHaveVoted, membershipOf } from './membership.ts';

/** Voters that start find each other within seconds. After this time the quorum counts as lost. */
const START_MS_MAX = 30_000;

/** Returns the current reports that are about the generation of the formation record. */
export function currentReports(observed: ObservedCluster): readonly AgentStatus[] {
  const generation = generationOf(observed) ?? 1;
  return observed.pods
    .flatMap((pod) => freshStatus(observed, pod) ?? [])
    .filter((status) => (status.generation ?? generation) <= generation);
}

/** Returns a report that says that there is no quorum, unless the members may only be starting. */
export function quorumComplaint(observed: ObservedCluster): AgentStatus | undefined {
  const reports = currentReports(observed);
  return (
    reports.find(({ decision }) => decision.reason === 'DataCopied') ??
    reports.find((each) => missesQuorum(each.decision.reason) && !isStarting(observed, each))
  );
}

/** Returns whether members that do not serve yet may form a quorum without any help. */
export function mayQuorumReturn(observed: ObservedCluster): boolean {
  const { pods, statefulSet } = observed;
  const arePodsComing = pods.length < (statefulSet?.replicas ?? 0) && statefulSet?.problem === undefined;
  return quorumComplaint(observed) === undefined && (arePodsComing || canFormQuorum(observed));
}

/** When the first member that misses a quorum as it starts has waited too long; its agent reports nothing new then. */
export function startOverAtMs(observed: ObservedCluster): number | undefined {
  const ends = currentReports(observed)
    .filter((status) => missesQuorum(status.decision.reason) && isStarting(observed, status))
    .map(({ decision }) => Date.parse(decision.since) + START_MS_MAX + 1);
  return ends.length === 0 ? undefined : Math.min(...ends);
}

/** While no member serves yet, a member without a quorum may only be waiting for others that start as well. */
function isStarting(observed: ObservedCluster, { etcd, decision }: AgentStatus): boolean {
  const before = observed.cluster.status?.conditions?.find(({ type }) => type === 'QuorumLost');
  const served = before?.status === 'True' || before?.reason === ('QuorumServes' satisfies ConditionReason);
  const isStart = etcd.state !== 'running' || !served;
  return isStart && observed.nowMs - Date.parse(decision.since) <= START_MS_MAX && canFormQuorum(observed);
}

function canFormQuorum(observed: ObservedCluster): boolean {
  const { members, source } = membershipOf(observed);
  const coming = observed.pods.filter((pod) => mayCome(observed, pod)).map(({ name }) => name);
  // If only the record says that the cluster is formed, a Pod that waits without data is not a voter yet.
  const voters = source === 'nobody' ? coming : members.filter(mayHaveVoted).map(({ name }) => name);
  return voters.filter((name) => coming.includes(name)).length >= quorumOf(voters.length);
}

/** Whether the voter in this Pod may serve soon: it has data, or has not reported yet whether it has. */
function mayCome(observed: ObservedCluster, pod: ObservedPod): boolean {
  if (pod.deleting) {
    return false;
  }
  const status = freshStatus(observed, pod);
  return status === undefined
    ? !isStuck(observed, pod) && !isSilent(observed, pod)
    : !waitsWithoutData(observed, status) || status.data !== null;
}

/**
 * Whether the Pod needs help. A warning about a new Pod, such as a mount that the kubelet tries again, does not count
 * yet.
 */
function isStuck({ nowMs }: ObservedCluster, { problem, createdAtMs }: ObservedPod): boolean {
  return problem !== undefined && (problem.warned !== true || nowMs - createdAtMs > START_MS_MAX);
}
