import type { DecisionOf } from '../../../model/decision.ts';
import type { EtcdId } from '../../../model/member.ts';
import type { Quorum } from './quorum.ts';

/** The decision of the agent beside the leader to take a member out of the list. */
export function removeMember(
  memberId: EtcdId,
  { leader }: Quorum,
  reason: 'OrphanedMember' | 'LearnerNeverStarted' | 'LearnerSilent' | 'HashMismatch',
  message: string,
): DecisionOf<'remove-orphan'> {
  return { kind: 'remove-orphan', stage: 'serving', reason, message, memberId, leaderUrl: leader.clientUrl };
}
