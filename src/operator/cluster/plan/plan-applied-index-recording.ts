/**
 * Decides when to record the voters' applied indexes. Agents use this record to detect a volume that was rolled back.
 */

import { survivorsOf } from '../../../cluster/members/detect-quorum-loss.ts';
import { mayHaveVoted, membershipOf } from '../../../cluster/members/last-known-member-list.ts';
import { lastStatus, mayServe, raftNumber } from '../../../cluster/members/member-health.ts';
import { type AppliedIndexRecord, appliedBy } from '../../../model/applied-index-record.ts';
import type { EtcdId } from '../../../model/member.ts';
import type { ObservedCluster, ObservedPod } from '../../../resources/read/observed-cluster.ts';
import { timestampOf } from '../../../runtime/timestamp.ts';

type AppliedPlan =
  | { readonly kind: 'none' }
  | { readonly kind: 'record'; readonly note: AppliedIndexRecord }
  /** All volumes were rolled back to the same entry, so no newer data exists and the WALs agree. Clear the indexes. */
  | { readonly kind: 'reset'; readonly note: AppliedIndexRecord; readonly index: bigint };

/**
 * The minimum interval between updates while all members serve. These updates matter only if the operator does not see
 * a member stop, and volume snapshots are rarely newer than this.
 */
export const APPLIED_INDEX_INTERVAL_MS_MIN = 15 * 60_000;

/**
 * Plans the update of the applied indexes. When a member stops serving, its last reported index is recorded
 * immediately, because a volume is never rolled back while etcd is running.
 */
export function planAppliedIndexes(observed: ObservedCluster): AppliedPlan {
  const { record, nowMs } = observed;
  const voters = membershipOf(observed).members.filter(mayHaveVoted);
  if (record.kind !== 'present' || record.record.phase !== 'Formed' || voters.length === 0) {
    return { kind: 'none' };
  }

  const { clusterId } = record.record;
  const before = record.applied?.clusterId === clusterId ? record.applied : undefined;
  const blank: AppliedIndexRecord = { clusterId, notedAt: timestampOf(nowMs), indexes: {} };
  if (voters.length === 1) {
    // A rollback of the only copy of the data is assumed to be intentional.
    return Object.keys(before?.indexes ?? {}).length === 0
      ? { kind: 'none' }
      : { kind: 'record', note: blank };
  }

  const index = commonRollbackIndex(observed, voters.length);
  if (index !== undefined) {
    return { kind: 'reset', note: blank, index };
  }

  const reports = observed.pods
    .flatMap((pod) => reportOf(pod, clusterId) ?? [])
    .filter(({ memberId }) => voters.some(({ id }) => id === memberId));
  const changed = reports.filter((report) => appliedBy(before, report) !== report.index);
  const notedMs = Date.parse(before?.notedAt ?? observed.cluster.metadata.creationTimestamp ?? '');
  const isOld = !(nowMs - notedMs < APPLIED_INDEX_INTERVAL_MS_MIN);
  if (!changed.some(({ pod }) => isOld || !mayServe(observed, pod))) {
    return { kind: 'none' };
  }

  const unchanged = Object.entries(before?.indexes ?? {}).filter(([memberId]) =>
    voters.some(({ id }) => id === memberId),
  );
  const indexes = Object.fromEntries([
    ...unchanged,
    ...changed.map((each) => [each.memberId, String(each.index)]),
  ]);
  return { kind: 'record', note: { ...blank, indexes } };
}

type Report = {
  readonly pod: ObservedPod;
  readonly clusterId: EtcdId;
  readonly memberId: EtcdId;
  readonly index: bigint;
};

/** Returns the applied index from the last report in which this Pod's etcd was running in this cluster. */
function reportOf(pod: ObservedPod, clusterId: EtcdId): Report | undefined {
  const { etcd, data } = lastStatus(pod) ?? {};
  const index = etcd?.state === 'running' ? raftNumber(etcd.raftAppliedIndex) : undefined;
  return index === undefined || data?.clusterId !== clusterId || data.memberId !== etcd?.memberId
    ? undefined
    : { pod, clusterId, memberId: data.memberId, index };
}

/** Returns the index at which all voters' WALs end, if all were rolled back and end at the same entry. */
function commonRollbackIndex(observed: ObservedCluster, voters: number): bigint | undefined {
  const ends = survivorsOf(observed).flatMap(({ last, rolledBackFrom }) =>
    rolledBackFrom !== undefined && last !== undefined && 'index' in last ? [last] : [],
  );
  const [first] = ends;
  const isCommon = ends.every(({ term, index }) => term === first?.term && index === first.index);
  return ends.length >= voters && isCommon ? first?.index : undefined;
}
