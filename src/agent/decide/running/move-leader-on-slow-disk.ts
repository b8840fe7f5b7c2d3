/**
 * A slow disk on the leader delays every write, but a slow disk on a follower does not. The leader's agent therefore
 * transfers leadership to a voter with a much faster disk. That disk must be twice as fast, so leadership cannot move
 * back and forth.
 */
import type { Decision } from '../../../model/agent-decision.ts';
import { isLocalEtcdLeader, type MemberView } from '../../../model/agent-observed-state.ts';
import type { Quorum } from '../membership/find-quorum-and-leader.ts';
import { isDiskSlow, SLOW_DISK_MS, servingVoters } from '../membership/serving-voters.ts';
import { decideLeadershipTransfer } from '../membership/transfer-leadership.ts';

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
