/**
 * Chooses the voter that receives a membership change. That voter accepts or rejects the change based on the age of its
 * own connections (`mayAddMember`, `mayRemoveMember`, etcd 3.5–3.7).
 *
 * A leader can wrongly consider a connected peer inactive: a message that was sent before the peer restarted fails
 * late, and only a new stream makes the peer active again (etcd-io/etcd#14523). Any voter can propose the change
 * instead, and applies the same check to its own connections.
 */
import { type EtcdId, votersOf } from '../../../model/member.ts';
import type { ContactedMember } from '../../../model/member-list-query-result.ts';
import { TIMEOUTS_MS } from '../timeouts.ts';
import type { Quorum } from './find-quorum-and-leader.ts';

type ChosenVoter = {
  readonly id: EtcdId;
  readonly clientUrl: string;
  /** Whether the leader did not accept the change in time, so that other voters are tried as well. */
  readonly isPastLeader: boolean;
};

/**
 * Returns the leader at first. After a timeout, it rotates through the leader and all responding voters that `mayAsk`
 * allows. A leaving member must not ask itself, because it may be connected to two remaining voters that cannot reach
 * each other.
 */
export function chooseVoterForChange(
  { members, leader }: Quorum,
  askedMs: number,
  mayAsk: (voter: ContactedMember) => boolean,
): ChosenVoter {
  const pastMs = askedMs - TIMEOUTS_MS.leaderAgrees;
  const others = votersOf(members).flatMap((voter) => {
    const [clientUrl] = voter.clientUrls;
    const isOther = voter.id !== leader.id && voter.contact.kind === 'answers' && mayAsk(voter);
    return isOther && clientUrl !== undefined ? [{ id: voter.id, clientUrl }] : [];
  });
  const first = { id: leader.id, clientUrl: leader.clientUrl };
  if (pastMs < 0 || others.length === 0) {
    return { ...first, isPastLeader: false };
  }
  const turns = [...others, first];
  return {
    ...(turns[Math.floor(pastMs / TIMEOUTS_MS.voterAgrees) % turns.length] ?? first),
    isPastLeader: true,
  };
}
