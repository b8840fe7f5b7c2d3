/** Transfers leadership away from a leader with a slow disk or late heartbeats. */

import type { Decision } from '../../../model/agent-decision.ts';
import { isLocalEtcdLeader, type MemberView } from '../../../model/agent-observed-state.ts';
import { type Member, votersOf } from '../../../model/member.ts';
import type { Quorum } from '../../../model/member-list-query-result.ts';
import { ordinalOfMember } from '../../../model/member-names-and-urls.ts';
import type { DiskLatency } from '../../../model/peer-pod-state.ts';
import { decideLeadershipTransfer } from '../build-decisions.ts';
import { TIMEOUTS_MS } from '../timeouts.ts';

type ServingVoter = { readonly voter: Member; readonly diskPace: DiskLatency | undefined };

/**
 * The sync latency at which a disk counts as slow, in ms. It equals etcd's heartbeat interval; etcd recommends at most
 * 10 ms.
 */
const SLOW_DISK_MS = 100;

/** Returns whether a disk is known to be slow. */
function isDiskSlow(pace: DiskLatency | undefined): boolean {
  return pace !== undefined && pace.quickerMs >= SLOW_DISK_MS;
}

/**
 * Returns the other voters that could become leader, fastest disk first. Both their etcd and their agent must respond.
 */
function servingVoters({ self, siblings }: MemberView, { members }: Quorum): readonly ServingVoter[] {
  return votersOf(members)
    .flatMap((voter) => {
      const ordinal = ordinalOfMember(self.names, voter);
      const agent = siblings.find((sibling) => sibling.ordinal === ordinal)?.agent;
      return voter.contact.kind === 'answers' && agent?.kind === 'answers' && agent.stage === 'serving'
        ? [{ voter, diskPace: agent.diskPace }]
        : [];
    })
    .toSorted((a, b) => slownessOf(a.diskPace) - slownessOf(b.diskPace));
}

function slownessOf(pace: DiskLatency | undefined): number {
  return pace?.slowerMs ?? Number.MAX_VALUE;
}

// A slow disk on the leader delays every write, but a slow disk on a follower does not. The leader's agent therefore
// transfers leadership to a voter with a much faster disk. That disk must be twice as fast, so leadership cannot move
// back and forth.

/** How many times faster the other disk must be. */
const SPEEDUP_MIN = 2;

/** Returns whether the other agents must be queried for their disk latency. */
export function needsFasterLeaderDisk(view: MemberView): boolean {
  return isLocalEtcdLeader(view) && isDiskSlow(view.diskPace);
}

/** Transfers leadership to the voter with the fastest disk, if that disk is sufficiently faster. */
export function moveLeaderToFasterDisk(view: MemberView, quorum: Quorum): Decision | undefined {
  const { diskPace } = view;
  if (diskPace === undefined || !isDiskSlow(diskPace)) {
    return undefined;
  }
  const [best] = servingVoters(view, quorum);
  return best?.diskPace === undefined || best.diskPace.slowerMs * SPEEDUP_MIN > diskPace.quickerMs
    ? undefined
    : decideLeadershipTransfer(
        quorum,
        best.voter.id,
        'DiskSlow',
        `The leader's disk is slow: a write takes ${Math.round(diskPace.quickerMs)} ms, compared with ${Math.round(best.diskPace.slowerMs)} ms on ${best.voter.name}. Transferring leadership to ${best.voter.name}.`,
      );
}

/** Returns the warning about a slow disk, which is reported if there is no other decision. */
export function describeSlowDisk(view: MemberView): string | undefined {
  return isDiskSlow(view.diskPace)
    ? `The disk is slow: a write takes more than ${SLOW_DISK_MS} ms. Give this member a faster volume, or check which other workloads use the disk.`
    : undefined;
}

// A leader that sends heartbeats late, because it lacks CPU or has a slow disk, is about to lose an election. An
// election blocks writes for a second or more, so the agent transfers leadership first, which takes milliseconds.

/** The threshold of late heartbeats per follower, out of the 100 that each should receive in 10 s. */
const LATE_PER_FOLLOWER_MIN = 10;

/**
 * Returns whether a long-standing leader sends its heartbeats late. If all nodes are busy, no follower would do better,
 * and that cannot be known in advance. The minimum time as leader keeps leadership from rotating continuously.
 */
function hasLateHeartbeats({ lateHeartbeats = 0, history, nowMs, voters }: MemberView): boolean {
  const followers = voters.kind === 'linearizable' ? voters.members.length - 1 : 0;
  return (
    followers > 0 &&
    lateHeartbeats >= LATE_PER_FOLLOWER_MIN * followers &&
    history.leadingSinceMs !== null &&
    nowMs - history.leadingSinceMs >= TIMEOUTS_MS.leadership
  );
}

/** Returns whether the other agents must be queried to find a better leader. */
export function needsHealthierLeader(view: MemberView): boolean {
  return isLocalEtcdLeader(view) && hasLateHeartbeats(view);
}

/** Transfers leadership to the voter with the fastest disk if heartbeats are late. */
export function moveLeaderToHealthierNode(view: MemberView, quorum: Quorum): Decision | undefined {
  const best = hasLateHeartbeats(view)
    ? servingVoters(view, quorum).find(({ diskPace }) => !isDiskSlow(diskPace))
    : undefined;
  return best === undefined
    ? undefined
    : decideLeadershipTransfer(
        quorum,
        best.voter.id,
        'HeartbeatsLate',
        `etcd sends its heartbeats late, which can trigger a leader election at any time. Transferring leadership to ${best.voter.name}.`,
      );
}

/** Returns the warning about late heartbeats, which is reported if there is no other decision. */
export function describeLateHeartbeats(view: MemberView): string | undefined {
  return isLocalEtcdLeader(view) && hasLateHeartbeats(view)
    ? 'etcd sends its heartbeats late. Give its node more CPU or a faster disk, or check which other workloads use them.'
    : undefined;
}
