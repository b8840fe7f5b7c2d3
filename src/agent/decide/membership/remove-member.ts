import type { DecisionOf } from '../../../model/agent-decision.ts';
import type { MemberView } from '../../../model/agent-observed-state.ts';
import { type EtcdId, quorumOf, votersOf } from '../../../model/member.ts';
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
  // A voter that cannot reach the member skips etcd's quorum check, so the leader may be right to reject the removal.
  const keepsQuorum = keepsQuorumWithout(quorum, memberId);
  const askedMs = nowMs - (history.requestingSinceMs ?? nowMs);
  const { clientUrl } = chooseVoterForChange(quorum, askedMs, ({ id }) => keepsQuorum && id !== memberId);
  return { kind: 'remove-orphan', stage: 'serving', reason, message, memberId, voterUrl: clientUrl };
}

/** Returns whether enough of the other voters respond to form a quorum after the member is removed. */
export function keepsQuorumWithout({ members }: Quorum, memberId: EtcdId): boolean {
  const remaining = votersOf(members).filter(({ id }) => id !== memberId);
  return remaining.filter(({ contact }) => contact.kind === 'answers').length >= quorumOf(remaining.length);
}
