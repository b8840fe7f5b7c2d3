/** Derives the state machine's view of a cluster from its objects and its agents' reports. */

import { formatEtcdVersion } from '../model/etcd-version.ts';
import { quorumOf } from '../model/member.ts';
import { isAborting, isCommitted, type MigrationRecord } from '../model/migration/migration-record.ts';
import type { ClusterFacts, MemberFacts } from '../model/restore/state-machine-types.ts';
import { entriesSinceStart } from '../model/restore-revision-bump.ts';
import { isFrozenForRestore } from '../resources/read/active-restore.ts';
import type { ObservedCluster, ObservedPod } from '../resources/read/observed-cluster.ts';
import { tlsAnnotationOf } from '../resources/tls-mode.ts';
import { isAuthPaused, isAuthSettled } from './desired-auth-state.ts';
import { desiredSizeOf, isEphemeral } from './desired-spec.ts';
import { clusterIdOf, migrationOfCluster } from './members/cluster-formation-state.ts';
import { confirmedMembersOf } from './members/confirmed-member-list.ts';
import { mayQuorumReturn, survivorsOf } from './members/detect-quorum-loss.ts';
import { formatHealthGaps, hasQuorum, healthGapsOf } from './members/find-unhealthy-members.ts';
import { mayHaveVoted, membershipOf } from './members/last-known-member-list.ts';
import { freshStatus, isHealthyVoter, lastStatus, mayServe, raftNumber } from './members/member-health.ts';
import { findCondition } from './status-conditions.ts';
import { whyReplacementMayNotStart } from './take-down-member.ts';

/** The members of a migration's source are not observed, so a restart looks like a lost quorum at first. */
const SOURCE_DOWN_MS = 60_000;

export function clusterStateForRestore(observed: ObservedCluster): ClusterFacts {
  const { cluster, pods, statefulSet } = observed;
  const voters = membershipOf(observed).members.filter(mayHaveVoted).length;
  const migration = migrationOfCluster(observed);
  const reports = pods.flatMap((pod) => lastStatus(pod) ?? []);
  return {
    name: cluster.metadata.name,
    // The spec's size is not applied while the members are stopped, so it must not hold up the restore.
    size: Math.min(
      isFrozenForRestore(observed) ? Number.POSITIVE_INFINITY : desiredSizeOf(observed),
      statefulSet?.replicas ?? 0,
    ),
    ...(statefulSet?.templateVersion && {
      workload: {
        version: formatEtcdVersion(statefulSet.templateVersion),
        ...(statefulSet.templateImage && { image: statefulSet.templateImage }),
        replicas: statefulSet.replicas,
        tls: tlsAnnotationOf(statefulSet.tls),
      },
    }),
    ...(statefulSet === undefined && { isStatefulSetMissing: true }),
    isEphemeral: isEphemeral(observed),
    ...(migration === undefined || mayReplaceSource(observed, migration) ? {} : { belongsToSource: true }),
    ...(observed.takeover && { isSuperseded: true }),
    ...(isAuthPaused(observed) && { isAuthPaused: true }),
    replacementProblem: whyReplacementMayNotStart(observed, false),
    members: pods.filter(({ deleting }) => !deleting).map((pod) => memberFactsOf(observed, pod)),
    quorum: quorumStateOf(observed),
    // Without a member list, the largest size that the cluster is known to have had is the safe guess.
    // Before the cutover, and after the source has lost its data, the new members never form a quorum on their own.
    quorumSize:
      migration !== undefined && (migration.lost !== undefined || !isCommitted(migration))
        ? Number.POSITIVE_INFINITY
        : quorumOf(voters || Math.max(desiredSizeOf(observed), observed.claims.length)),
    survivors: survivorsOf(observed),
    servedClusterIds: pods.flatMap((pod) =>
      isHealthyVoter(observed, pod) ? (freshStatus(observed, pod)?.etcd.clusterId ?? []) : [],
    ),
    incomplete: incompleteOf(observed),
    revision: Math.max(0, ...reports.map(({ etcd }) => Number(raftNumber(etcd.revision ?? '') ?? 0))),
    appliedIndex: appliedIndexOf(observed),
  };
}

/** A restore takes the new members' votes from the source, so it runs only if the shared cluster has already failed. */
function mayReplaceSource(observed: ObservedCluster, migration: MigrationRecord): boolean {
  const available = findCondition(observed.cluster.status, 'Available');
  const downMs =
    available?.status === 'False' ? observed.nowMs - Date.parse(available.lastTransitionTime) : 0;
  const hasFailed =
    downMs >= SOURCE_DOWN_MS &&
    confirmedMembersOf(observed) === undefined &&
    quorumStateOf(observed) === 'lost';
  const hasData = isCommitted(migration) || (!isAborting(migration) && survivorsOf(observed).length > 0);
  return migration.lost !== undefined || (hasFailed && hasData);
}

function memberFactsOf(observed: ObservedCluster, pod: ObservedPod): MemberFacts {
  const status = lastStatus(pod);
  const { room, data = null, etcd } = status ?? {};
  // At the gate, the agent reads the record before it starts etcd.
  const isRunning = data !== null && etcd?.state !== 'at-gate' && etcd?.state !== 'absent';
  const fresh = freshStatus(observed, pod);
  return {
    name: pod.name,
    uid: pod.uid,
    runs: isRunning ? data : pod.ready && fresh === undefined ? 'unknown' : 'nothing',
    canStopEtcd: fresh?.canStopEtcd === true,
    // An agent that has never reported, perhaps because its Pod is pending, is as new as the Pod's template.
    canRestore:
      status === undefined
        ? pod.revision === observed.statefulSet?.updateRevision
        : status.canRestore === true,
    ...(status?.download && { received: status.download }),
    spareBytes: room === undefined || fresh === undefined ? undefined : room.leftBytes - room.neededBytes,
  };
}

function quorumStateOf(observed: ObservedCluster): ClusterFacts['quorum'] {
  if (clusterIdOf(observed) !== undefined && hasQuorum(observed)) {
    return 'serving';
  }
  const isFenced = observed.record.kind === 'present' && observed.record.hold !== undefined;
  const mayStillServe = observed.pods.some((pod) => mayServe(observed, pod));
  return mayStillServe || (!isFenced && mayQuorumReturn(observed)) ? 'unclear' : 'lost';
}

function incompleteOf(observed: ObservedCluster): string | undefined {
  const gaps = healthGapsOf(observed);
  if (gaps.length > 0) {
    return formatHealthGaps(gaps);
  }
  return isAuthSettled(observed)
    ? undefined
    : 'authentication does not match the spec yet (see the condition AuthReady)';
}

function appliedIndexOf({ record, pods }: ObservedCluster): number {
  const recorded = record.kind === 'present' ? Object.values(record.applied?.indexes ?? {}) : [];
  const reported = pods.flatMap((pod) => lastStatus(pod)?.etcd.raftIndex ?? []);
  return Math.max(
    0,
    ...[...recorded, ...reported].map((index) => entriesSinceStart(raftNumber(index) ?? 0n)),
  );
}
