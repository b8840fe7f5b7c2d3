import type { Decision } from '../../../model/decision.ts';
import type { EtcdStatus } from '../../../model/local-etcd.ts';
import { votersOf } from '../../../model/member.ts';
import type { MemberView } from '../../../model/member-view.ts';
import { LOG_SEGMENT_BYTES } from '../../../model/space-budget.ts';
import type { ContactedMember } from '../../../model/voters-report.ts';
import { wait } from '../because.ts';
import { handOver } from '../membership/hand-over.ts';
import type { Quorum } from '../membership/quorum.ts';
import { describeRoom, hasRoomAgain, megabytes, roomIn, roomOf, shortRoom } from './room.ts';

/** How etcd spells the alarm in a member's `errors` (3.5–3.7). */
const ALARM_NOSPACE = 'NOSPACE';
/** Defragmenting stands the member still, so it must give back at least this share of its database. */
const RECLAIM_SHARE_MIN = 0.1;
/**
 * What the last compaction freed etcd counts with the next write to the database, and the alarm lets nobody write (seen
 * on 3.5 and 3.7). So a database that is written anew within a moment is, as long as it seems to gain anything; one
 * that was leaves 8 KiB free.
 */
const QUICK_BYTES_MAX = 256 * 1024 ** 2;
const RECLAIM_BYTES_MIN = 64 * 1024;
/** The alarm is lifted once every database is this far below its quota; nearer, it would come right back. */
const QUOTA_SHARE_MAX = 0.9;
/** From here on it is said, so that people can act by day. A database's file only grows until it is defragmented. */
const QUOTA_SHARE_EARLY = 0.8;

/** Whether this member's etcd says that the backend quota is exhausted. */
export function isSpaceExhausted(status: EtcdStatus): boolean {
  return status.errors.some((error) => error.includes(ALARM_NOSPACE));
}

/**
 * The alarm is lifted once every database is well below its quota and the volumes have room. A voter that is down has
 * no say in it: the others would refuse writes for as long as it stays away.
 */
export function liftSpaceAlarm(view: MemberView, quorum: Quorum, status: EtcdStatus): Decision | undefined {
  const answering = votersOf(quorum.members).filter(({ contact }) => contact.kind === 'answers');
  const known = heardOf(view, answering);
  return isSpaceExhausted(status) &&
    known.length > 0 &&
    known.length === answering.length &&
    known.every((voter) => isLow(view, voter)) &&
    hasRoomAgain(view)
    ? {
        kind: 'disarm-space-alarm',
        stage: 'serving',
        reason: 'SpaceReclaimed',
        message:
          'Every database is well below its quota, and the volumes have room; lifting the NOSPACE alarm.',
      }
    : undefined;
}

/**
 * NOSPACE: give back what compaction already freed, one voter at a time, followers first and the leader
 * last; then the alarm is lifted. History is never compacted here: how much of it to keep is for the user to say.
 */
export function decideSpace(view: MemberView, quorum: Quorum, status: EtcdStatus): Decision | undefined {
  if (!isSpaceExhausted(status)) {
    return undefined;
  }
  const voters = votersOf(quorum.members);
  const known = heardOf(view, voters);
  if (known.length < voters.length) {
    return exhausted(status, 'not every voter says how full it is');
  }
  const wasteful = known
    .filter((heard) => isWorthDefragmenting(view, heard) && hasRoomForCopy(view, heard))
    .map(({ voter }) => voter);
  const follower = wasteful.find((voter) => voter.id !== status.memberId);
  if (follower !== undefined) {
    return defragment(follower);
  }
  if (wasteful.length > 0) {
    return leaderLast(voters, status, quorum);
  }
  const short = shortRoom(view, voters);
  return short !== undefined && known.every((voter) => isLow(view, voter))
    ? wait(
        'serving',
        'VolumeFilling',
        `${describeRoom(short)}; writes are refused (NOSPACE). etcd drops old log within half a minute; if that does not help, enlarge the volume.`,
      )
    : exhausted(status, 'nothing is left to defragment');
}

/** An early word: what to do before this member's etcd refuses writes; undefined while that is far away. */
export function describeLowSpace(view: MemberView, { dbSizeBytes }: EtcdStatus): string | undefined {
  const quotaBytes = roomIn(view)?.quotaBytes ?? view.self.quotaBytes;
  return dbSizeBytes < quotaBytes * QUOTA_SHARE_EARLY
    ? undefined
    : `The database takes more than ${QUOTA_SHARE_EARLY * 100} % of its quota of ${megabytes(quotaBytes)}, at which etcd refuses writes. Delete keys, compact and defragment, or enlarge the volume and the quota.`;
}

function leaderLast(voters: readonly ContactedMember[], status: EtcdStatus, quorum: Quorum): Decision {
  const self = voters.find((voter) => voter.id === status.memberId);
  const successor = voters.find((voter) => voter.id !== status.memberId);
  if (successor === undefined || self === undefined) {
    return self === undefined ? exhausted(status, 'this member is not listed') : defragment(self);
  }
  return handOver(
    quorum,
    successor.id,
    'SpaceExhausted',
    `The followers are defragmented; handing leadership to ${successor.id} so that this member can be.`,
  );
}

function defragment(voter: ContactedMember): Decision {
  return {
    kind: 'defragment',
    stage: 'serving',
    reason: 'SpaceExhausted',
    message: `etcd raised NOSPACE; defragmenting ${voter.name}, which holds space that compaction freed.`,
    clientUrl: voter.clientUrls[0] ?? '',
  };
}

function exhausted(status: EtcdStatus, why: string): Decision {
  return wait(
    'serving',
    'SpaceExhausted',
    `etcd raised NOSPACE at ${status.dbSizeBytes} bytes (${status.dbSizeInUseBytes} in use) and ${why}; writes are refused. Delete keys and compact, or enlarge the volume and the quota.`,
  );
}

/** A voter, and what its etcd says of itself. */
type Heard = { readonly voter: ContactedMember; readonly said: EtcdStatus };

function heardOf(view: MemberView, voters: readonly ContactedMember[]): readonly Heard[] {
  return voters.flatMap((voter) => {
    const said = view.voterStatuses.get(voter.id);
    return said === undefined ? [] : [{ voter, said }];
  });
}

/** Whether a database is well below the quota that its etcd was started with. */
function isLow(view: MemberView, { voter, said }: Heard): boolean {
  const room = roomOf(view, voter);
  const { quotaBytes = view.self.quotaBytes } = (room === 'silent' ? roomIn(view) : room) ?? {};
  return said.dbSizeBytes < quotaBytes * QUOTA_SHARE_MAX;
}

/** A database that is low is rewritten only for what a volume that is short of room gains by it. */
function isWorthDefragmenting(view: MemberView, heard: Heard): boolean {
  const { dbSizeBytes, dbSizeInUseBytes } = heard.said;
  const reclaimed = dbSizeBytes - dbSizeInUseBytes;
  if (isLow(view, heard)) {
    return reclaimed >= LOG_SEGMENT_BYTES;
  }
  return reclaimed >= (dbSizeBytes <= QUICK_BYTES_MAX ? RECLAIM_BYTES_MIN : dbSizeBytes * RECLAIM_SHARE_MIN);
}

/** It is written anew beside the old one; a volume of which nothing is known has had room for that so far. */
function hasRoomForCopy(view: MemberView, { voter, said }: Heard): boolean {
  const room = roomOf(view, voter);
  return room === undefined || room === 'silent' || room.leftBytes > said.dbSizeInUseBytes;
}
