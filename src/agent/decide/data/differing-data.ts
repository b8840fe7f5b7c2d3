/**
 * Voters that hold different data. Their hashes are compared at a common revision after every change of the voters, and once
 * etcd itself says so. What a majority of all voters holds is right; whoever differs joins anew, with its data set aside.
 */
import type { Decision } from '../../../model/decision.ts';
import type { EtcdStatus } from '../../../model/local-etcd.ts';
import { type Member, votersOf } from '../../../model/member.ts';
import type { HashCheck, MemberView } from '../../../model/member-view.ts';
import { wait } from '../because.ts';
import { handOver } from '../membership/hand-over.ts';
import type { Quorum } from '../membership/quorum.ts';
import { removeMember } from '../membership/remove-member.ts';
import { PATIENCE_MS } from '../patience.ts';

/** How etcd spells the alarm in a member's `errors` (3.5–3.7). */
const ALARM_CORRUPT = 'CORRUPT';

/** Whether etcd has found that members differ: from then on it neither reads nor writes keys for anybody. */
export function isCorrupt({ errors }: Pick<EtcdStatus, 'errors'>): boolean {
  return errors.some((error) => error.includes(ALARM_CORRUPT));
}

/** The alarm is lifted once all voters are known to agree, by hashes that were compared since it was raised. */
export function mendCorruption(view: MemberView, quorum: Quorum, status: EtcdStatus): Decision | undefined {
  if (!isCorrupt(status)) {
    return undefined;
  }
  const { hashCheck, corruptSinceMs } = view.history;
  const isSince = hashCheck.checkedAtMs >= (corruptSinceMs ?? view.nowMs);
  switch (isSince ? verdictOn(view, quorum) : 'unasked') {
    case 'equal':
      return {
        kind: 'disarm-corrupt-alarm',
        stage: 'serving',
        reason: 'DataAgrees',
        message: 'All voters hold the same data at one revision; lifting the CORRUPT alarm.',
      };
    case 'unequal':
      return (
        replaceOddOne(view, quorum) ??
        corrupt(
          'no majority of the voters agrees. Nothing is disarmed. Take a snapshot of each member, then find those that differ and replace their volumes',
        )
      );
    case 'under-way':
    case 'unknown':
      return corrupt('the hashes of the voters are being compared');
    case 'unasked':
      return compare(quorum, 'DataCorrupt', 'etcd raised CORRUPT; comparing the hashes of the voters.');
  }
}

function corrupt(why: string): Decision {
  return wait('serving', 'DataCorrupt', `etcd raised CORRUPT, so that nobody can read or write: ${why}.`);
}

/** After every change of the voters their hashes are compared once at a common revision (F20). */
export function compareHashes(view: MemberView, quorum: Quorum): Decision | undefined {
  switch (verdictOn(view, quorum)) {
    case 'equal':
    case 'under-way':
    case 'unknown':
      return undefined;
    case 'unequal':
      return (
        replaceOddOne(view, quorum) ??
        wait(
          'serving',
          'HashMismatch',
          'The voters hold different data at one revision, and no majority of them agrees; nothing is repaired by itself. Take a snapshot of each, then find the odd ones and replace their volumes.',
        )
      );
    case 'unasked':
      return view.self.comparesHashes && !isAsAtUnhashedStart(view, quorum)
        ? compare(
            quorum,
            'HashesUnverified',
            'The voters changed; comparing their hashes at a common revision.',
          )
        : undefined;
  }
}

function isAsAtUnhashedStart({ history: { unhashedStart } }: MemberView, { members }: Quorum): boolean {
  const now = membershipKeyOf(members);
  return unhashedStart !== null && (unhashedStart.membershipKey ?? now) === now;
}

/** What the last comparison says of these very voters; `unasked` where there was none, or it is time for another. */
function verdictOn(
  { history: { hashCheck }, nowMs }: MemberView,
  { members }: Quorum,
): HashCheck['verdict'] | 'unasked' {
  const { membershipKey, verdict, checkedAtMs } = hashCheck;
  const isOver = verdict === 'unknown' && nowMs - checkedAtMs >= PATIENCE_MS.hashRetry;
  return membershipKey !== membershipKeyOf(members) || isOver ? 'unasked' : verdict;
}

function compare({ members }: Quorum, reason: 'HashesUnverified' | 'DataCorrupt', message: string): Decision {
  const clientUrls = votersOf(members)
    .map((voter) => voter.clientUrls[0] ?? '')
    .filter((url) => url !== '');
  const membershipKey = membershipKeyOf(members);
  return { kind: 'compare-hashes', stage: 'serving', reason, message, membershipKey, clientUrls };
}

function replaceOddOne(view: MemberView, quorum: Quorum): Decision | undefined {
  const { odd } = view.history.hashCheck;
  const voters = votersOf(quorum.members);
  const member = voters.find(({ clientUrls }) => odd !== undefined && clientUrls[0] === odd);
  const successor = voters.find((voter) => voter !== member);
  if (member === undefined || successor === undefined) {
    return undefined;
  }
  const found = `The data of member ${member.id} (${member.name}) differs from that of a majority of the voters`;
  return member.id === quorum.leader.id
    ? handOver(quorum, successor.id, 'HashMismatch', `${found}; handing its leadership to ${successor.id}.`)
    : removeMember(member.id, quorum, 'HashMismatch', `${found}; removing it, so that it joins anew.`);
}

/** Names one set of voters, so that their hashes are compared once. */
export function membershipKeyOf(members: readonly Member[]): string {
  return votersOf(members)
    .map((voter) => voter.id)
    .toSorted()
    .join(',');
}
