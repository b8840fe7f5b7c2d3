import type { DecisionOf } from '../../../model/agent-decision.ts';
import type { EtcdId } from '../../../model/member.ts';
import type { Quorum } from './find-quorum-and-leader.ts';

/** Returns the decision to remove another member from the cluster. */
export function removeMember(
  memberId: EtcdId,
  { leader }: Quorum,
  reason:
    | 'OrphanedMember'
    | 'LearnerNeverStarted'
    | 'LearnerSilent'
    | 'HashMismatch'
    | 'MigrationTurn'
    | 'LeavingSource'
    | 'SourceMemberStopped',
  message: string,
): DecisionOf<'remove-orphan'> {
  return { kind: 'remove-orphan', stage: 'serving', reason, message, memberId, leaderUrl: leader.clientUrl };
}
