/**
 * Protects the volumes from filling up. The quota limits only the database. The WAL can still fill a volume if clients
 * write faster than etcd purges old segments (every 30 s), and so can other files.
 *
 * The cluster tolerates one member that exits with a full volume. An agent that is low on space therefore queries the
 * others, and raises etcd's NOSPACE alarm if the voters with enough space are not a quorum. etcd then rejects writes,
 * so no member exits and no Pod is evicted, which would delete an emptyDir.
 */

import type { Decision } from '../../../model/agent-decision.ts';
import type { MemberView } from '../../../model/agent-observed-state.ts';
import type { AgentStatus } from '../../../model/agent-status.ts';
import {
  LOG_SEGMENT_BYTES,
  logSegmentsFitting,
  snapshotCountOf,
  VOLUME_BYTES_MIN,
} from '../../../model/disk-space-budget.ts';
import type { EtcdStatus } from '../../../model/local-etcd-state.ts';
import { type Member, quorumOf, votersOf } from '../../../model/member.ts';
import { memberNameOf, ordinalOfMember } from '../../../model/member-names-and-urls.ts';
import type { VolumeSpace } from '../../../model/member-volume-state.ts';
import { logSegmentsInMemory } from '../../../model/memory-budget.ts';
import { markerOf } from '../startup/volume-data-ownership.ts';
import { effectiveOptionsOf } from './check-quota-fits-volume.ts';

/** One WAL segment, which etcd allocates at once, plus what etcd can write until the agent's next check. */
const NEEDED_BYTES = LOG_SEGMENT_BYTES + 16_000_000;
/** A volume that predates the minimum size never has space for a spare segment. */
const SMALL_VOLUME_NEEDED_BYTES = 16_000_000;
/**
 * The alarm is disarmed only with this multiple of the required space. Otherwise it would be raised again immediately.
 */
const DISARM_MARGIN = 1.5;

/** The free space on a member's volume and the space that etcd needs to keep running, in bytes. See `AgentStatus`. */
type FreeSpace = Required<AgentStatus>['room'] & { readonly ordinal: number };

/** Raises the NOSPACE alarm if too few voters have enough free space. The leader's agent disarms it. */
export function decideFreeSpace(view: MemberView, { memberId }: EtcdStatus): Decision | undefined {
  const free = ownFreeSpace(view);
  return free === undefined || !isShort(free, 1) || hasQuorumWithSpace(view, 1)
    ? undefined
    : {
        kind: 'raise-space-alarm',
        stage: 'serving',
        reason: 'VolumeFilling',
        message: `${describeFreeSpace(view, free)}. Too few other voters have enough free space, so the agent raises the NOSPACE alarm to reject writes before the volumes are full.`,
        memberId,
      };
}

/** Returns whether this member's volume has less free space than etcd needs to keep running. */
export function lacksFreeSpace(view: MemberView): boolean {
  return isShort(ownFreeSpace(view), 1);
}

/**
 * Returns whether there is enough space to disarm the alarm: a quorum has the required margin, or no agent reports a
 * shortage. Without the second rule, unresponsive agents would block all writes.
 */
export function hasSpaceToDisarm(view: MemberView): boolean {
  return hasQuorumWithSpace(view, DISARM_MARGIN) || findLowVolume(view, votersIn(view)) === undefined;
}

/** Returns whether a quorum of the voters is known to have enough free space. */
function hasQuorumWithSpace(view: MemberView, margin: number): boolean {
  const voters = votersIn(view);
  const reports = voters.map((voter) => freeSpaceOfVoter(view, voter));
  const ample = reports.filter((free) => free !== 'silent' && !isShort(free, margin));
  return ample.length >= quorumOf(voters.length);
}

function votersIn({ voters }: MemberView): readonly Member[] {
  return voters.kind === 'linearizable' ? votersOf(voters.members) : [];
}

function isShort(free: FreeSpace | undefined, margin: number): boolean {
  return free !== undefined && free.leftBytes < free.neededBytes * margin;
}

/** Returns the free space of the first voter that has too little to disarm the alarm. */
export function findLowVolume(view: MemberView, voters: readonly Member[]): FreeSpace | undefined {
  return voters
    .map((voter) => freeSpaceOfVoter(view, voter))
    .find((free): free is FreeSpace => free !== 'silent' && isShort(free, DISARM_MARGIN));
}

/** Returns the free space that a voter's agent reports, or undefined for an older agent that does not report it. */
export function freeSpaceOfVoter(view: MemberView, voter: Member): FreeSpace | 'silent' | undefined {
  const { names, ordinal: own } = view.self;
  const ordinal = ordinalOfMember(names, voter);
  if (ordinal === own) {
    return ownFreeSpace(view);
  }
  const agent = view.siblings.find((sibling) => sibling.ordinal === ordinal)?.agent;
  if (ordinal === undefined || agent?.kind !== 'answers') {
    return 'silent';
  }
  return agent.room === undefined ? undefined : { ordinal, ...agent.room };
}

/**
 * Returns a sentence without a period, such as `The volume of demo-1 has only 45 MB free, and etcd needs 80 MB to keep
 * running`.
 */
export function describeFreeSpace(
  { self }: MemberView,
  { ordinal, leftBytes, neededBytes }: FreeSpace,
): string {
  return `The volume of ${memberNameOf(self.names, ordinal)} has only ${megabytes(leftBytes)} free, and etcd needs ${megabytes(neededBytes)} to keep running`;
}

function ownFreeSpace(view: MemberView): FreeSpace | undefined {
  const free = reportedFreeSpace(view);
  return free === undefined ? undefined : { ordinal: view.self.ordinal, ...free };
}

/** Returns this member's free space as its agent reports it to the others. */
export function reportedFreeSpace(view: MemberView): AgentStatus['room'] {
  const space = view.volume.kind === 'readable' ? view.volume.space : undefined;
  const quotaBytes = markerOf(view)?.quotaBytes;
  return space === undefined
    ? undefined
    : {
        leftBytes: space.leftBytes,
        neededBytes: requiredFreeBytes(space),
        ...(quotaBytes === undefined ? {} : { quotaBytes }),
      };
}

/** Returns the free space that etcd needs to keep running on a volume of this size, in bytes. */
export function requiredFreeBytes({ sizeBytes }: Pick<VolumeSpace, 'sizeBytes'>): number {
  return sizeBytes < VOLUME_BYTES_MIN ? SMALL_VOLUME_NEEDED_BYTES : NEEDED_BYTES;
}

export function megabytes(bytes: number): string {
  return `${Math.floor(bytes / 1e6)} MB`;
}

/** The agent observes the free space again after each batch. */
const BATCH_ENTRIES = 500;

/**
 * Triggers a raft snapshot if large entries have used up the disk space or the memory for the raft log. etcd releases
 * only entries that a snapshot covers, and takes snapshots by the number of entries, so the agent adds no-op entries
 * up to that number.
 */
export function decideSnapshot(view: MemberView, { raftAppliedIndex }: EtcdStatus): Decision | undefined {
  const space = view.volume.kind === 'readable' ? view.volume.space : undefined;
  if (space?.walBacklog === undefined) {
    return undefined;
  }
  const { snapshotIndex, segments } = space.walBacklog;
  const quotaBytes = markerOf(view)?.quotaBytes ?? view.self.quotaBytes;
  const { memoryBytes, etcdVersion, etcdOptions } = view.self;
  // The memory budget does not override the user's own `snapshot-count`.
  const inMemory = logSegmentsInMemory(etcdOptions?.snapshotCount === undefined ? memoryBytes : undefined);
  const fitting = Math.min(inMemory, logSegmentsFitting(space.sizeBytes, quotaBytes));

  const count = snapshotCountOf(effectiveOptionsOf(view), etcdVersion.minor);
  const missing = count + 1 - Number(raftAppliedIndex - snapshotIndex);
  return segments < fitting || missing <= 0
    ? undefined
    : {
        kind: 'trigger-snapshot',
        stage: 'serving',
        reason: 'WalLarge',
        message: `Large writes have grown the WAL by ${segments} files since the last raft snapshot. Adding no-op raft entries, so that etcd takes a snapshot and releases their disk space and memory.`,
        entries: Math.min(missing, BATCH_ENTRIES),
      };
}
