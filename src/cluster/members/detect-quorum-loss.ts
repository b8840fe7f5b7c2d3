/** Distinguishes members that are still starting from a lost quorum, and finds the surviving members. */

import type { ConditionReason } from '../../api/condition-reasons.ts';
import type { AgentStatus } from '../../model/agent-status.ts';
import { rolledBackFrom } from '../../model/applied-index-record.ts';
import type { LogEnd } from '../../model/last-wal-entry.ts';
import { quorumOf } from '../../model/member.ts';
import { ordinalOfPodName, podNameOf } from '../../model/member-names-and-urls.ts';
import type { Survivor } from '../../model/surviving-member.ts';
import { isNoQuorumReason } from '../../resources/diagnosis/classify-agent-reasons.ts';
import type { ObservedCluster, ObservedPod } from '../../resources/read/observed-cluster.ts';
import { isEphemeral } from '../desired-spec.ts';
import { findCondition } from '../status-conditions.ts';
import { generationOf, migrationOfCluster } from './cluster-formation-state.ts';
import { mayHaveVoted, membershipOf } from './last-known-member-list.ts';
import {
  freshStatus,
  freshStatuses,
  isAgentUnresponsive,
  raftNumber,
  waitsWithoutData,
} from './member-health.ts';

/** Starting voters find each other within seconds. After this time, quorum is considered lost. */
const START_MS_MAX = 30_000;

/** Returns the recent agent reports, except those about a later generation than the formation record's. */
export function currentReports(observed: ObservedCluster): readonly AgentStatus[] {
  const generation = generationOf(observed) ?? 1;
  return freshStatuses(observed).filter((status) => (status.generation ?? generation) <= generation);
}

/** Returns an agent report that shows a lost quorum, unless the members may only be starting. */
export function findQuorumLossReport(observed: ObservedCluster): AgentStatus | undefined {
  const reports = currentReports(observed);
  return (
    reports.find(({ decision }) =>
      ['DataCopied', 'PeerUrlsForeign', 'RebuildAwaited', 'SourceDataLost'].includes(decision.reason),
    ) ??
    reports.find(({ damage }) => damage !== undefined && !canFormQuorum(observed)) ??
    reports.find((each) => isNoQuorumReason(each.decision.reason) && !isStarting(observed, each))
  );
}

/** Returns whether members that are not serving yet may form a quorum without intervention. */
export function mayQuorumReturn(observed: ObservedCluster): boolean {
  const { pods, statefulSet } = observed;
  const arePodsComing = pods.length < (statefulSet?.replicas ?? 0) && statefulSet?.problem === undefined;
  return findQuorumLossReport(observed) === undefined && (arePodsComing || canFormQuorum(observed));
}

/**
 * Returns when the first starting member without a quorum exceeds the startup timeout. The caller must reconcile at
 * that time, because the agent's report does not change.
 */
export function quorumStartupDeadlineMs(observed: ObservedCluster): number | undefined {
  const deadlines = currentReports(observed)
    .filter((status) => isNoQuorumReason(status.decision.reason) && isStarting(observed, status))
    .map(({ decision }) => Date.parse(decision.since) + START_MS_MAX + 1);
  return deadlines.length === 0 ? undefined : Math.min(...deadlines);
}

/** Returns whether a member without a quorum may only be waiting for other members that are also starting. */
function isStarting(observed: ObservedCluster, { etcd, decision }: AgentStatus): boolean {
  const before = findCondition(observed.cluster.status, 'QuorumLost');
  const served = before?.reason === ('QuorumServes' satisfies ConditionReason);
  const waitsForPeers = !served || observed.pods.some((pod) => isRestarting(observed, pod));
  const isStart = etcd.state !== 'running' || (before?.status !== 'True' && waitsForPeers);
  return isStart && observed.nowMs - Date.parse(decision.since) <= START_MS_MAX && canFormQuorum(observed);
}

/** Returns whether the agent reports that it is starting etcd again, as it does after the rollback of a restore. */
function isRestarting(observed: ObservedCluster, pod: ObservedPod): boolean {
  const state = freshStatus(observed, pod)?.etcd.state;
  return (state === 'absent' || state === 'at-gate' || state === 'starting') && mayServeSoon(observed, pod);
}

function canFormQuorum(observed: ObservedCluster): boolean {
  const { members, source } = membershipOf(observed);
  const coming = observed.pods.filter((pod) => mayServeSoon(observed, pod)).map(({ name }) => name);
  // Without a member list, only the record shows that the cluster is formed, and a Pod that waits without data is not a
  // voter yet.
  const voters = source === 'none' ? coming : members.filter(mayHaveVoted).map(({ name }) => name);
  return voters.filter((name) => coming.includes(name)).length >= quorumOf(voters.length);
}

/** Returns whether the voter in this Pod may serve soon: it has usable data, or has not reported yet. */
function mayServeSoon(observed: ObservedCluster, pod: ObservedPod): boolean {
  if (pod.deleting) {
    return false;
  }
  const status = freshStatus(observed, pod);
  return status === undefined
    ? !needsIntervention(observed, pod) &&
        (!isAgentUnresponsive(observed, pod) || mayAgentBeStarting(observed, pod))
    : status.damage === undefined &&
        !status.isDisputed &&
        (!waitsWithoutData(observed, status) || status.data !== null);
}

/** On a busy node, a new agent can miss the first-response timeout, which is meant for running agents. */
function mayAgentBeStarting({ nowMs }: ObservedCluster, { ready, agent }: ObservedPod): boolean {
  return !ready && agent.kind === 'never' && nowMs - (agent.polledSinceMs ?? nowMs) <= START_MS_MAX;
}

/**
 * Returns whether the Pod requires intervention. A warning about a new Pod, such as a failed mount that the kubelet
 * retries, does not count yet.
 */
function needsIntervention({ nowMs }: ObservedCluster, { problem, createdAtMs }: ObservedPod): boolean {
  return problem !== undefined && (problem.warned !== true || nowMs - createdAtMs > START_MS_MAX);
}

/**
 * Returns the members whose agents respond and whose volumes hold usable data of this cluster. A removed member does
 * not count: it cannot vote, and its retained data may be of any age.
 */
export function survivorsOf(observed: ObservedCluster): readonly Survivor[] {
  const { record } = observed;
  const formed = record.kind === 'present' && record.record.phase === 'Formed' ? record.record : undefined;
  const applied = record.kind === 'present' ? record.applied : undefined;

  return observed.pods.flatMap((pod) => {
    const status = pod.deleting ? undefined : freshStatus(observed, pod);
    if (
      formed === undefined ||
      status?.data?.clusterId !== formed.clusterId ||
      status.isRemoved === true ||
      status.damage !== undefined
    ) {
      return [];
    }

    const walEnd = logEndOf(status.lastEntry);
    const inDatabase = raftNumber(status.rolledBackFrom ?? '');
    const from = rolledBackFrom(applied, status.data, walEnd) ?? inDatabase;
    // A recovery uses the database if the WAL ends before it.
    const last =
      inDatabase !== undefined && walEnd && 'index' in walEnd
        ? { term: raftNumber(status.databaseTerm ?? '') ?? walEnd.term, index: inDatabase }
        : walEnd;

    return {
      name: pod.name,
      ordinal: pod.ordinal,
      isFenced: status.decision.reason === 'HeldForRecovery',
      last,
      ...(status.isCopy === true ? { isCopy: true as const } : {}),
      ...(status.isDisputed && { isDisputed: true as const }),
      ...(from === undefined ? {} : { rolledBackFrom: from }),
    };
  });
}

export function logEndOf(entry: AgentStatus['lastEntry']): LogEnd | undefined {
  if (entry === undefined || 'unreadable' in entry) {
    return entry;
  }
  const [term, index] = [raftNumber(entry.term), raftNumber(entry.index)];
  return term === undefined || index === undefined ? undefined : { term, index };
}

/** Returns a clause if this member's volume no longer exists, or its agent reports that its data is gone. */
export function describeLostData(observed: ObservedCluster, name: string): string | undefined {
  const pod = observed.pods.find((each) => each.name === name);
  const status = freshStatus(observed, pod);
  if (status === undefined && isVolumeGone(observed, name, pod)) {
    return 'volume was deleted';
  }
  if (status?.damage !== undefined) {
    const { lastEntry: last } = status;
    return `data is damaged${last && 'index' in last ? `, with a WAL up to entry ${last.index}` : ''}: ${status.damage}`;
  }
  return status?.data === null && !status.hasData && status.isEmpty !== false ? 'volume is empty' : undefined;
}

/** If no PVC is known at all, the PVCs may only be unreadable. */
function isVolumeGone(observed: ObservedCluster, name: string, pod: ObservedPod | undefined): boolean {
  const { cluster, claims } = observed;
  const ordinal = ordinalOfPodName(cluster.metadata.name, name);
  const hasNoClaim =
    claims.length > 0 &&
    !claims.some((claim) => claim.ordinal === ordinal && (claim.hasVolume || !claim.isNew));
  return ordinal !== undefined && pod?.nodeName === undefined && (isEphemeral(observed) || hasNoClaim);
}

/**
 * Returns whether too few voters can still have usable data to form a quorum. A member that does not respond may have
 * all of its data, and a recovery would discard its newest writes.
 */
export function isMajorityDataGone(observed: ObservedCluster): boolean {
  const { members, source } = membershipOf(observed);
  const voters = source === 'none' ? observed.pods : members.filter(mayHaveVoted);
  const unusable = survivorsOf(observed).filter(
    (each) => each.isCopy || each.isDisputed || each.rolledBackFrom !== undefined,
  );
  const remaining = voters.filter(
    ({ name }) =>
      describeLostData(observed, name) === undefined && unusable.every((each) => each.name !== name),
  );
  return remaining.length < quorumOf(voters.length) || migrationOfCluster(observed)?.lost !== undefined;
}

/** A Pod that restarts is not listed as a survivor, and the Pod of a learner is not listed as lost either. */
export function unknownDataAdvice(observed: ObservedCluster): readonly string[] {
  const { cluster, pods, statefulSet } = observed;
  const silent = pods.filter((pod) => pod.deleting || freshStatus(observed, pod) === undefined);
  const missing = Array.from({ length: statefulSet?.replicas ?? 0 }, (_, ordinal) =>
    podNameOf(cluster.metadata.name, ordinal),
  ).filter((name) => pods.every((pod) => pod.name !== name));
  const names = [...silent.map(({ name }) => name), ...missing].filter(
    (name) => describeLostData(observed, name) === undefined,
  );
  return names.length === 0
    ? []
    : [`The data of ${names.join(', ')} is not known yet. If a Pod is restarting, wait for it.`];
}

/** The advice if the data of a majority is not known to be gone. */
export const QUORUM_CAN_RETURN =
  'A majority may still have its data, so no write is lost if these members can run and connect again. If their volumes are permanently lost, see docs/how-to/disaster-recovery.md.';
