import type { Decision } from '../../../model/agent-decision.ts';
import type { MemberView } from '../../../model/agent-observed-state.ts';
import { LOG_SEGMENT_BYTES } from '../../../model/disk-space-budget.ts';
import type { EtcdStatus } from '../../../model/local-etcd-state.ts';
import { votersOf } from '../../../model/member.ts';
import type { ContactedMember } from '../../../model/member-list-query-result.ts';
import type { Quorum } from '../membership/find-quorum-and-leader.ts';
import { decideLeadershipTransfer } from '../membership/transfer-leadership.ts';
import { wait } from '../wait-decisions.ts';
import {
  describeFreeSpace,
  findLowVolume,
  freeSpaceOfVoter,
  hasSpaceToDisarm,
  megabytes,
  reportedFreeSpace,
} from './low-disk-space-protection.ts';

/** The name of the alarm in a member's `errors` (etcd 3.5–3.7). */
const ALARM_NOSPACE = 'NOSPACE';
/** Defragmentation blocks the member, so it must reclaim at least this share of the database. */
const RECLAIM_SHARE_MIN = 0.1;
/**
 * etcd counts the space that the last compaction freed only at the next write, and the alarm blocks all writes (seen on
 * 3.5 and 3.7). A database that is small enough to defragment quickly is therefore defragmented for almost any apparent
 * gain. A defragmented database has 8 KiB free.
 */
const QUICK_BYTES_MAX = 256 * 1024 ** 2;
const RECLAIM_BYTES_MIN = 64 * 1024;
/**
 * The alarm is disarmed when every database is below this share of its quota. Closer to the quota, it would be raised
 * again immediately.
 */
const QUOTA_SHARE_MAX = 0.9;
/** The share of the quota at which the agent warns. A database file only grows until it is defragmented. */
const QUOTA_SHARE_WARNING = 0.8;

/** Returns whether this member's etcd reports the NOSPACE alarm. */
export function isSpaceExhausted(status: EtcdStatus): boolean {
  return status.errors.some((error) => error.includes(ALARM_NOSPACE));
}

/**
 * Disarms the alarm if every database is well below its quota and the volumes have enough free space. A voter that is
 * down is ignored, because the others would otherwise reject writes until it returns.
 */
export function disarmSpaceAlarm(view: MemberView, quorum: Quorum, status: EtcdStatus): Decision | undefined {
  const answering = votersOf(quorum.members).filter(({ contact }) => contact.kind === 'answers');
  const known = reportsOf(view, answering);
  return isSpaceExhausted(status) &&
    known.length > 0 &&
    known.length === answering.length &&
    known.every((voter) => isWellBelowQuota(view, voter)) &&
    hasSpaceToDisarm(view)
    ? {
        kind: 'disarm-space-alarm',
        stage: 'serving',
        reason: 'SpaceReclaimed',
        message:
          'All databases are well below their quota, and the volumes have enough free space. Disarming the NOSPACE alarm.',
      }
    : undefined;
}

/**
 * Handles the NOSPACE alarm by defragmenting one voter at a time, followers first and the leader last. The agent never
 * compacts, because the user decides how much history to keep.
 */
export function decideSpaceAlarm(view: MemberView, quorum: Quorum, status: EtcdStatus): Decision | undefined {
  if (!isSpaceExhausted(status)) {
    return undefined;
  }
  const voters = votersOf(quorum.members);
  const known = reportsOf(view, voters);
  if (known.length < voters.length) {
    return waitWithSpaceAlarm(
      status,
      'Defragmentation has not started, because some voters have not reported their database size.',
    );
  }
  const fragmented = known
    .filter((report) => isWorthDefragmenting(view, report) && hasSpaceForCopy(view, report))
    .map(({ voter }) => voter);
  const follower = fragmented.find((voter) => voter.id !== status.memberId);
  if (follower !== undefined) {
    return defragment(follower);
  }
  if (fragmented.length > 0) {
    return defragmentLeader(voters, status, quorum);
  }
  const short = findLowVolume(view, voters);
  return short !== undefined && known.every((voter) => isWellBelowQuota(view, voter))
    ? wait(
        'serving',
        'VolumeFilling',
        `${describeFreeSpace(view, short)}, so writes are rejected (NOSPACE alarm). etcd purges old WAL segments within 30 s. If that does not free enough space, increase the volume size.`,
      )
    : waitWithSpaceAlarm(status, 'Defragmentation cannot reclaim more space.');
}

/** Returns an early warning if the database is close to its quota. */
export function describeLowSpace(view: MemberView, { dbSizeBytes }: EtcdStatus): string | undefined {
  const quotaBytes = reportedFreeSpace(view)?.quotaBytes ?? view.self.quotaBytes;
  return dbSizeBytes < quotaBytes * QUOTA_SHARE_WARNING
    ? undefined
    : `The database uses more than ${QUOTA_SHARE_WARNING * 100}% of its quota of ${megabytes(quotaBytes)}. etcd rejects writes when the quota is reached. Delete keys, compact and defragment, or increase the volume size and the quota.`;
}

function defragmentLeader(voters: readonly ContactedMember[], status: EtcdStatus, quorum: Quorum): Decision {
  const self = voters.find((voter) => voter.id === status.memberId);
  const successor = voters.find((voter) => voter.id !== status.memberId);
  if (successor === undefined || self === undefined) {
    return self === undefined
      ? waitWithSpaceAlarm(
          status,
          'This member cannot be defragmented, because it is not in the member list.',
        )
      : defragment(self);
  }
  return decideLeadershipTransfer(
    quorum,
    successor.id,
    'SpaceExhausted',
    `etcd raised the NOSPACE alarm, and only the leader still needs defragmentation. Transferring leadership to member ${successor.id} first.`,
  );
}

function defragment(voter: ContactedMember): Decision {
  return {
    kind: 'defragment',
    stage: 'serving',
    reason: 'SpaceExhausted',
    message: `etcd raised the NOSPACE alarm. Defragmenting ${voter.name} to reclaim the space that compaction freed.`,
    clientUrl: voter.clientUrls[0] ?? '',
  };
}

function waitWithSpaceAlarm(status: EtcdStatus, detail: string): Decision {
  return wait(
    'serving',
    'SpaceExhausted',
    `etcd raised the NOSPACE alarm and rejects writes: the database size is ${status.dbSizeBytes} bytes (${status.dbSizeInUseBytes} in use). ${detail} Delete keys and compact, or increase the volume size and the quota.`,
  );
}

/** A voter and the status that its etcd reported. */
type VoterReport = { readonly voter: ContactedMember; readonly reported: EtcdStatus };

function reportsOf(view: MemberView, voters: readonly ContactedMember[]): readonly VoterReport[] {
  return voters.flatMap((voter) => {
    const reported = view.voterStatuses.get(voter.id);
    return reported === undefined ? [] : [{ voter, reported }];
  });
}

/** Returns whether a database is well below the quota that its etcd was started with. */
function isWellBelowQuota(view: MemberView, { voter, reported }: VoterReport): boolean {
  const free = freeSpaceOfVoter(view, voter);
  const { quotaBytes = view.self.quotaBytes } = (free === 'silent' ? reportedFreeSpace(view) : free) ?? {};
  return reported.dbSizeBytes < quotaBytes * QUOTA_SHARE_MAX;
}

/**
 * Returns whether defragmentation would reclaim enough space. A database well below its quota is defragmented only to
 * free space on its volume.
 */
function isWorthDefragmenting(view: MemberView, report: VoterReport): boolean {
  const { dbSizeBytes, dbSizeInUseBytes } = report.reported;
  const reclaimed = dbSizeBytes - dbSizeInUseBytes;
  if (isWellBelowQuota(view, report)) {
    return reclaimed >= LOG_SEGMENT_BYTES;
  }
  return reclaimed >= (dbSizeBytes <= QUICK_BYTES_MAX ? RECLAIM_BYTES_MIN : dbSizeBytes * RECLAIM_SHARE_MIN);
}

/**
 * Returns whether the volume has space for the copy that defragmentation writes. If the free space is unknown, it is
 * assumed to be enough.
 */
function hasSpaceForCopy(view: MemberView, { voter, reported }: VoterReport): boolean {
  const free = freeSpaceOfVoter(view, voter);
  return free === undefined || free === 'silent' || free.leftBytes > reported.dbSizeInUseBytes;
}
