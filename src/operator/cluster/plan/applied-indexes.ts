/** When the note of what the voters have applied is written anew, by which agents know a volume that was rolled back. Pure. */
import { type AppliedNote, appliedBy } from '../../../model/applied-note.ts';
import type { EtcdId } from '../../../model/member.ts';
import type { ObservedCluster, ObservedPod } from '../../../resources/read/observed-cluster.ts';
import { timestampOf } from '../../../runtime/timestamp.ts';
import { lastStatus, mayServe, raftNumber } from '../members/member-health.ts';
import { mayHaveVoted, membershipOf } from '../members/membership.ts';
import { survivorsOf } from '../members/survivors.ts';

type AppliedPlan =
  | { readonly kind: 'none' }
  | { readonly kind: 'note'; readonly note: AppliedNote }
  /** All volumes were rolled back to one entry: there is nothing newer, and no two logs differ. */
  | { readonly kind: 'forget'; readonly note: AppliedNote; readonly index: bigint };

/** Between two notes while all serve. They count only where a member's end goes unseen, and snapshots are seldom younger. */
export const NOTE_MS_MIN = 15 * 60_000;

/** A member that stops serving is noted at once, by its last report: no volume is rolled back under a running etcd. */
export function planAppliedNote(observed: ObservedCluster): AppliedPlan {
  const { record, nowMs } = observed;
  const voters = membershipOf(observed).members.filter(mayHaveVoted);
  if (record.kind !== 'present' || record.record.phase !== 'Formed' || voters.length === 0) {
    return { kind: 'none' };
  }
  const { clusterId } = record.record;
  const before = record.applied?.clusterId === clusterId ? record.applied : undefined;
  const blank: AppliedNote = { clusterId, notedAt: timestampOf(nowMs), indexes: {} };
  if (voters.length === 1) {
    // Whoever rolls back the only copy means it.
    return Object.keys(before?.indexes ?? {}).length === 0 ? { kind: 'none' } : { kind: 'note', note: blank };
  }
  const index = commonOldEnd(observed, voters.length);
  if (index !== undefined) {
    return { kind: 'forget', note: blank, index };
  }
  const reports = observed.pods
    .flatMap((pod) => reportOf(pod, clusterId) ?? [])
    .filter(({ memberId }) => voters.some(({ id }) => id === memberId));
  const changed = reports.filter((report) => appliedBy(before, report) !== report.index);
  const isOld = !(
    nowMs - Date.parse(before?.notedAt ?? observed.cluster.metadata.creationTimestamp ?? '') <
    NOTE_MS_MIN
  );
  if (!changed.some(({ pod }) => isOld || !mayServe(observed, pod))) {
    return { kind: 'none' };
  }
  const kept = Object.entries(before?.indexes ?? {}).filter(([memberId]) =>
    voters.some(({ id }) => id === memberId),
  );
  const indexes = Object.fromEntries([
    ...kept,
    ...changed.map((each) => [each.memberId, String(each.index)]),
  ]);
  return { kind: 'note', note: { ...blank, indexes } };
}

type Report = {
  readonly pod: ObservedPod;
  readonly clusterId: EtcdId;
  readonly memberId: EtcdId;
  readonly index: bigint;
};

/** What the etcd in `pod` had applied when it was last heard running in this cluster. */
function reportOf(pod: ObservedPod, clusterId: EtcdId): Report | undefined {
  const { etcd, data } = lastStatus(pod) ?? {};
  const index = etcd?.state === 'running' ? raftNumber(etcd.raftAppliedIndex) : undefined;
  return index === undefined || data?.clusterId !== clusterId || data.memberId !== etcd?.memberId
    ? undefined
    : { pod, clusterId, memberId: data.memberId, index };
}

/** The entry at which the logs of all voters end, where all of them are old copies and equally long. */
function commonOldEnd(observed: ObservedCluster, voters: number): bigint | undefined {
  const ends = survivorsOf(observed).flatMap(({ last, rolledBackFrom }) =>
    rolledBackFrom !== undefined && last !== undefined && 'index' in last ? [last] : [],
  );
  const [first] = ends;
  const isCommon = ends.every(({ term, index }) => term === first?.term && index === first.index);
  return ends.length >= voters && isCommon ? first?.index : undefined;
}
