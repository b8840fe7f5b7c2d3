import type { DecisionOf } from '../../../model/agent-decision.ts';
import type { MemberView } from '../../../model/agent-observed-state.ts';
import type { EtcdId } from '../../../model/member.ts';
import type { Quorum } from '../../../model/member-list-query-result.ts';
import { chooseVoterForChange } from './find-quorum-and-leader.ts';

/** Returns the decision to remove another member from the cluster. */
export function removeMember(
  { nowMs, history }: MemberView,
  memberId: EtcdId,
  quorum: Quorum,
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
  const askedMs = nowMs - (history.requestingSinceMs ?? nowMs);
  const { clientUrl } = chooseVoterForChange(quorum, askedMs, ({ id }) => id !== memberId);
  return { kind: 'remove-orphan', stage: 'serving', reason, message, memberId, voterUrl: clientUrl };
}
