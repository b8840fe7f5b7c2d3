import type { Decision } from '../../../model/agent-decision.ts';
import type { Reason } from '../../../model/agent-decision-reasons.ts';
import type { MemberView } from '../../../model/agent-observed-state.ts';
import type { FormingRecord, VersionedRecord } from '../../../model/cluster-formation-record.ts';
import type { EtcdStatus, LocalEtcd } from '../../../model/local-etcd-state.ts';
import { quorumOf, votersOf } from '../../../model/member.ts';
import { memberNameOf, ordinalOfMember } from '../../../model/member-names-and-urls.ts';
import { wait } from '../build-decisions.ts';
import { verifyCopy } from '../data/inconsistent-data.ts';
import { recordProvenance } from '../data/independent-witnesses.ts';
import { markLogClean } from '../data/wal-with-v2-entries.ts';
import {
  decideFreeSpace,
  decideSnapshot,
  lacksFreeSpace,
  reportedFreeSpace,
} from '../disk-space/low-disk-space-protection.ts';
import { describeLowSpace, isSpaceExhausted } from '../disk-space/nospace-alarm.ts';
import { decidePeerUrl } from '../membership/correct-peer-url.ts';
import { decidePromotion } from '../membership/promotion.ts';
import { mayBeMigrating } from '../migration/join-source.ts';
import { decideAbort, returnMajority } from '../migration/leave-source.ts';
import { decideCutover } from '../migration/retire-source.ts';
import { defragBeforeReady } from '../startup/defrag-at-start.ts';
import { recordRepair } from '../startup/handle-failed-etcd-starts.ts';
import { isSeedOf, markerOf, versionedRecordOf } from '../startup/volume-data-ownership.ts';
import { FREE_BYTES_MIN, QUARANTINE_KEEP, TIMEOUTS_MS } from '../timeouts.ts';
import { decideLeaderMaintenance } from './leader-maintenance-tasks.ts';
import { describeLateHeartbeats, describeSlowDisk } from './move-slow-leader.ts';

/** Returns the decision while etcd is running: seal the formation record, promote the learner, or serve. */
export function decideWhileEtcdRuns(
  view: MemberView,
  etcd: Extract<LocalEtcd, { kind: 'running' }>,
): Decision {
  const versioned = versionedRecordOf(view);
  if (versioned?.record.phase === 'Forming') {
    return decideSeal(view, etcd.status, versioned.record, versioned.resourceVersion);
  }
  if (versioned?.record.phase === 'Formed' && versioned.record.clusterId !== etcd.status.clusterId) {
    return wait(
      'serving',
      'ForeignCluster',
      `etcd runs in cluster ${etcd.status.clusterId}, but the formation record (ConfigMap ${view.self.names.cluster}-formation) names cluster ${versioned.record.clusterId}. The agent makes no changes.`,
    );
  }
  if (etcd.status.isLearner) {
    return decidePromotion(view, etcd.status);
  }
  return (
    markFormation(view, versioned) ?? waitIfUnsealed(view, versioned) ?? decideServing(view, etcd.status)
  );
}

function decideSeal(
  view: MemberView,
  status: EtcdStatus,
  record: FormingRecord,
  resourceVersion: string,
): Decision {
  const marker = markerOf(view);
  if (marker === undefined || !isSeedOf(marker, record)) {
    return wait(
      'forming',
      'SeedElsewhere',
      `etcd runs in cluster ${status.clusterId}, but the formation record (a ConfigMap) shows that ${memberNameOf(view.self.names, record.seed.ordinal)} is still creating the cluster. This volume does not belong to the recorded seed (first member), so the agent does not change the record.`,
    );
  }
  if (view.voters.kind !== 'linearizable') {
    return wait(
      'forming',
      'EtcdStarting',
      'etcd is running as the first member of the new cluster. Waiting for its first linearizable read to succeed.',
    );
  }

  return {
    kind: 'seal',
    stage: 'forming',
    reason: 'QuorumProven',
    message: `The first member serves linearizable reads. Recording cluster ${status.clusterId} as formed in the formation ConfigMap.`,
    resourceVersion,
    record: {
      phase: 'Formed',
      clusterUid: record.clusterUid,
      generation: record.generation,
      maxLearners: record.maxLearners,
      clusterId: status.clusterId,
    },
  };
}

/**
 * Records once in the marker that the cluster is formed, so that the member can resume while the API is unavailable
 * (F84).
 */
function markFormation(view: MemberView, versioned: VersionedRecord | undefined): Decision | undefined {
  const marker = markerOf(view);
  if (versioned?.record.phase !== 'Formed') {
    return undefined;
  }
  const { record } = versioned;
  if (
    marker?.released === true &&
    marker.clusterId === record.clusterId &&
    marker.clusterUid === record.clusterUid
  ) {
    return undefined;
  }
  return {
    kind: 'write-marker',
    stage: 'serving',
    reason: 'FormationSeen',
    message: `Cluster ${record.clusterId} is formed. Recording this in the marker file on the volume.`,
    marker: {
      clusterUid: record.clusterUid,
      generation: record.generation,
      maxLearners: record.maxLearners,
      clusterId: record.clusterId,
      intent: marker?.intent ?? { kind: 'none' },
      released: true,
      ...(marker?.quotaBytes === undefined ? {} : { quotaBytes: marker.quotaBytes }),
    },
  };
}

/**
 * Waits for the record if this seed has never seen its cluster formed. The cluster is permanent only after the record
 * is sealed.
 */
function waitIfUnsealed(view: MemberView, versioned: VersionedRecord | undefined): Decision | undefined {
  const marker = markerOf(view);
  if (versioned !== undefined || (marker !== undefined && marker.clusterId !== null)) {
    return undefined;
  }
  const why = view.record.known ? 'the formation record does not exist' : view.record.why;
  return wait(
    'forming',
    'FormationUnknown',
    `etcd is running, but the agent cannot confirm that the cluster is recorded as formed: ${why}.`,
  );
}

/**
 * Deletes old quarantined copies of this cluster's data, but only after this member is a healthy voter again (invariant
 * 6). The newest copies are kept, unless a defragmentation or a snapshot would not fit in addition to them. If etcd
 * needs the space now, they are deleted sooner.
 */
function pruneQuarantine(view: MemberView, status: EtcdStatus): Decision | undefined {
  const { volume, etcd } = view;
  const leftBytes = reportedFreeSpace(view)?.leftBytes ?? Number.POSITIVE_INFINITY;
  const blocksSecondCopy = leftBytes < status.dbSizeInUseBytes + FREE_BYTES_MIN;
  const isLowOnSpace = lacksFreeSpace(view) || (blocksSecondCopy && isSpaceExhausted(status));
  const keep = isLowOnSpace || blocksSecondCopy ? 0 : QUARANTINE_KEEP;
  const delayMs = TIMEOUTS_MS[isLowOnSpace ? 'healthyBeforePruningInNeed' : 'healthyBeforePruning'];
  if (volume.kind !== 'readable' || volume.prunable <= keep || status.leaderId === null) {
    return undefined;
  }
  if (etcd.kind !== 'running' || view.nowMs - etcd.sinceMs < delayMs) {
    return undefined;
  }
  return {
    kind: 'prune-quarantine',
    stage: 'serving',
    reason: 'QuarantineFull',
    message: `This voter is healthy, and its volume holds ${volume.prunable} quarantined ${volume.prunable === 1 ? 'copy' : 'copies'} of this cluster's data. ${keep === 0 ? 'Deleting all copies to free disk space' : `Deleting all but the newest ${keep}`}.`,
    keep,
  };
}

/**
 * Returns a sentence that lists the voters needed for a quorum. After an excessive scale-down, the missing voters have
 * no Pods, so only the member list shows them.
 */
function describeRequiredVoters({ voters, self }: MemberView): string {
  const listed = 'members' in voters ? votersOf(voters.members) : [];
  const needed = quorumOf(listed.length);
  const ordinals = listed.map((voter) => ordinalOfMember(self.names, voter) ?? 0).toSorted((a, b) => a - b);
  return listed.length < 2
    ? ''
    : ` A quorum needs ${needed} of ${listed.map(({ name }) => name).join(', ')} to be running, which requires a cluster size of at least ${(ordinals[needed - 1] ?? 0) + 1}.`;
}

function protectVolume(view: MemberView, status: EtcdStatus): Decision | undefined {
  return (
    (isSpaceExhausted(status) ? undefined : decideFreeSpace(view, status)) ?? decideSnapshot(view, status)
  );
}

function decideServing(view: MemberView, status: EtcdStatus): Decision {
  if (status.leaderId === null) {
    return wait(
      'serving',
      'QuorumLost',
      `This voter has no leader. The agent makes no changes until a quorum elects one.${describeRequiredVoters(view)}`,
    );
  }
  if (mayBeMigrating(view)) {
    // Housekeeping would act on the members of the source, which still has its own manager.
    return (
      decideAbort(view, 'serving') ??
      returnMajority(view) ??
      decideCutover(view, status) ??
      protectVolume(view, status) ??
      settled(view, status)
    );
  }

  const correction = decidePeerUrl(view);
  if (correction?.kind === 'correct-peer-url') {
    return correction;
  }

  const first =
    defragBeforeReady(view, status) ?? pruneQuarantine(view, status) ?? protectVolume(view, status);
  if (first !== undefined) {
    return first;
  }

  const housekeeping =
    status.leaderId === status.memberId ? decideLeaderMaintenance(view, status) : undefined;
  return (
    housekeeping ??
    correction ??
    markLogClean(view, status) ??
    recordRepair(view) ??
    recordProvenance(view, status) ??
    verifyCopy(view, status) ??
    settled(view, status)
  );
}

/**
 * Returns the decision for a serving member that needs no action. It includes an early warning if a problem is
 * developing.
 */
function settled(view: MemberView, status: EtcdStatus): Decision {
  const role =
    status.leaderId === status.memberId
      ? 'Serving as leader.'
      : `Serving as voter; the leader is ${status.leaderId}.`;
  const [reason, warning] = warningOf(view, status) ?? ['Serving', ''];
  return { kind: 'settled', stage: 'serving', reason, message: `${role} ${warning}`.trimEnd() };
}

function warningOf(view: MemberView, status: EtcdStatus): readonly [Reason, string] | undefined {
  const warnings: readonly (readonly [Reason, string | undefined])[] = [
    ['SpaceLow', describeLowSpace(view, status)],
    ['DiskSlow', describeSlowDisk(view)],
    ['HeartbeatsLate', describeLateHeartbeats(view)],
  ];
  for (const [reason, warning] of warnings) {
    if (warning !== undefined) {
      return [reason, warning];
    }
  }
  return undefined;
}
