/**
 * A leader that sends heartbeats late, because it lacks CPU or has a slow disk, is about to lose an election. An
 * election blocks writes for a second or more, so the agent transfers leadership first, which takes milliseconds.
 */
import type { Decision } from '../../../model/agent-decision.ts';
import { isLocalEtcdLeader, type MemberView } from '../../../model/agent-observed-state.ts';
import type { Quorum } from '../membership/find-quorum-and-leader.ts';
import { isDiskSlow, servingVoters } from '../membership/serving-voters.ts';
import { decideLeadershipTransfer } from '../membership/transfer-leadership.ts';
import { TIMEOUTS_MS } from '../timeouts.ts';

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
