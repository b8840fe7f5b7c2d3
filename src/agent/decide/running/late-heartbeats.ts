/**
 * A leader that sends its heartbeats late, for want of processor time or of a disk, is about to be voted out: then nobody
 * takes writes for a second or more. So the agent beside it hands the leadership over before, which takes milliseconds.
 */
import type { Decision } from '../../../model/decision.ts';
import { isBesideLeader, type MemberView } from '../../../model/member-view.ts';
import { handOver } from '../membership/hand-over.ts';
import type { Quorum } from '../membership/quorum.ts';
import { isSlow, servingVoters } from '../membership/serving-voters.ts';
import { PATIENCE_MS } from '../patience.ts';

/** Of the hundred that each follower is to get within 10 s. */
const LATE_OF_EACH_MIN = 10;

/**
 * No follower can tell how it would do as leader, and where all nodes are busy none does better. So nobody hands over who
 * has not led for long: that cannot go round and round.
 */
function isLeadingLate({ lateHeartbeats = 0, history, nowMs, voters }: MemberView): boolean {
  const followers = voters.kind === 'linearizable' ? voters.members.length - 1 : 0;
  return (
    followers > 0 &&
    lateHeartbeats >= LATE_OF_EACH_MIN * followers &&
    history.leadingSinceMs !== null &&
    nowMs - history.leadingSinceMs >= PATIENCE_MS.leadership
  );
}

/** Whether the other agents are to say how they do. */
export function wantsHealthierLeader(view: MemberView): boolean {
  return isBesideLeader(view) && isLeadingLate(view);
}

/** Hands the leadership to the voter with the quickest disk. */
export function leadFromHealthierNode(view: MemberView, quorum: Quorum): Decision | undefined {
  const best = isLeadingLate(view)
    ? servingVoters(view, quorum).find(({ diskPace }) => !isSlow(diskPace))
    : undefined;
  return best === undefined
    ? undefined
    : handOver(
        quorum,
        best.voter.id,
        'HeartbeatsLate',
        `etcd sends its heartbeats late, so that the others may elect anew at any time; handing leadership to ${best.voter.name}.`,
      );
}

/** What to say of it as long as nothing else is to be said. */
export function describeLateHeartbeats(view: MemberView): string | undefined {
  return isBesideLeader(view) && isLeadingLate(view)
    ? 'etcd sends its heartbeats late. Give its node more processor time or a faster disk, or find out who else uses them.'
    : undefined;
}
