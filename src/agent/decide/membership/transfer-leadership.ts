import type { Decision } from '../../../model/agent-decision.ts';
import type { Reason } from '../../../model/agent-decision-reasons.ts';
import type { EtcdId } from '../../../model/member.ts';
import type { Quorum } from './find-quorum-and-leader.ts';

/** Returns the decision of the leader's agent to transfer leadership to `target`. */
export function decideLeadershipTransfer(
  { leader }: Quorum,
  target: EtcdId,
  reason: Reason,
  message: string,
): Decision {
  return { kind: 'hand-over', stage: 'serving', reason, message, target, leaderUrl: leader.clientUrl };
}
