/**
 * The room on the volumes. A quota bounds the database alone; the log of an etcd whose clients write faster than it
 * drops old segments (every 30 s) can still fill a volume, and so can whatever else lies there. One member that ends
 * for it costs nothing: the others go on. So an agent whose volume is short asks the others, and raises etcd's own
 * alarm where those that have room are no quorum: etcd then refuses writes, and nobody ends for want of space, nor is
 * a Pod evicted, which would take an emptyDir with it.
 */
import type { AgentStatus } from '../../../model/agent-status.ts';
import type { Decision } from '../../../model/decision.ts';
import type { EtcdStatus } from '../../../model/local-etcd.ts';
import { type Member, quorumOf, votersOf } from '../../../model/member.ts';
import type { MemberView } from '../../../model/member-view.ts';
import { ordinalOfMember } from '../../../model/naming.ts';
import { LOG_SEGMENT_BYTES, VOLUME_BYTES_MIN } from '../../../model/space-budget.ts';
import type { VolumeSpace } from '../../../model/volume.ts';
import { markerOf } from '../startup/ownership.ts';

/** A segment of the log, which etcd allots at once, and what it writes until the agent looks again. */
const NEEDED_BYTES = LOG_SEGMENT_BYTES + 16_000_000;
/** A volume from before there was a least size never has a segment to spare. */
const NEEDED_BYTES_OF_SMALL = 16_000_000;
/** The alarm is lifted where there is this much more room, or it would come right back. */
const ROOM_AGAIN = 1.5;

/** What is left of one member's volume, and what etcd needs of it to go on, in bytes; see `AgentStatus`. */
export type Room = Required<AgentStatus>['room'] & { readonly ordinal: number };

/** Raises the alarm where too few voters have room on their volumes; the agent beside the leader lifts it. */
export function decideRoom(view: MemberView, { memberId }: EtcdStatus): Decision | undefined {
  const room = ownRoom(view);
  return room === undefined || !isShort(room, 1) || hasQuorumRoom(view, 1)
    ? undefined
    : {
        kind: 'raise-space-alarm',
        stage: 'serving',
        reason: 'VolumeFilling',
        message: `${describeRoom(room)}, and too few others have more; raising NOSPACE, so that writes are refused before volumes are full.`,
        memberId,
      };
}

/** Whether this member's own volume has less left than etcd needs to go on. */
export function lacksRoom(view: MemberView): boolean {
  return isShort(ownRoom(view), 1);
}

/**
 * Whether the alarm may go: a quorum has that much more room, or nobody says that he is short of it. Agents that are
 * silent would else keep everybody from writing.
 */
export function hasRoomAgain(view: MemberView): boolean {
  return hasQuorumRoom(view, ROOM_AGAIN) || shortRoom(view, votersIn(view)) === undefined;
}

/** Whether so many voters as are needed to go on are known to have room. */
function hasQuorumRoom(view: MemberView, margin: number): boolean {
  const voters = votersIn(view);
  const rooms = voters.map((voter) => roomOf(view, voter));
  const ample = rooms.filter((room) => room !== 'silent' && !isShort(room, margin));
  return ample.length >= quorumOf(voters.length);
}

function votersIn({ voters }: MemberView): readonly Member[] {
  return voters.kind === 'linearizable' ? votersOf(voters.members) : [];
}

function isShort(room: Room | undefined, margin: number): boolean {
  return room !== undefined && room.leftBytes < room.neededBytes * margin;
}

/** The first voter's volume that is short of room for the alarm to be lifted. */
export function shortRoom(view: MemberView, voters: readonly Member[]): Room | undefined {
  return voters
    .map((voter) => roomOf(view, voter))
    .find((room): room is Room => room !== 'silent' && isShort(room, ROOM_AGAIN));
}

/** What a voter's agent says of its volume: undefined where it does not, as older ones. */
export function roomOf(view: MemberView, voter: Member): Room | 'silent' | undefined {
  const { names, ordinal: own } = view.self;
  const ordinal = ordinalOfMember(names, voter);
  if (ordinal === own) {
    return ownRoom(view);
  }
  const agent = view.siblings.find((sibling) => sibling.ordinal === ordinal)?.agent;
  if (ordinal === undefined || agent?.kind !== 'answers') {
    return 'silent';
  }
  return agent.room === undefined ? undefined : { ordinal, ...agent.room };
}

/** Such as `The volume of ordinal 1 has 45 MB left, and etcd needs 80 MB to go on`. */
export function describeRoom({ ordinal, leftBytes, neededBytes }: Room): string {
  return `The volume of ordinal ${ordinal} has ${megabytes(leftBytes)} left, and etcd needs ${megabytes(neededBytes)} to go on`;
}

function ownRoom(view: MemberView): Room | undefined {
  const room = roomIn(view);
  return room === undefined ? undefined : { ordinal: view.self.ordinal, ...room };
}

/** As an agent tells it to the others. */
export function roomIn(view: MemberView): AgentStatus['room'] {
  const space = view.volume.kind === 'readable' ? view.volume.space : undefined;
  const quotaBytes = markerOf(view)?.quotaBytes;
  return space === undefined
    ? undefined
    : {
        leftBytes: space.leftBytes,
        neededBytes: neededToGoOn(space),
        ...(quotaBytes === undefined ? {} : { quotaBytes }),
      };
}

/** What etcd needs to go on, on a volume of this size, in bytes. */
export function neededToGoOn({ sizeBytes }: Pick<VolumeSpace, 'sizeBytes'>): number {
  return sizeBytes < VOLUME_BYTES_MIN ? NEEDED_BYTES_OF_SMALL : NEEDED_BYTES;
}

export function megabytes(bytes: number): string {
  return `${Math.floor(bytes / 1e6)} MB`;
}
