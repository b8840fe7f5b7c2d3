/**
 * Detects and repairs voters with inconsistent data. The agent compares the voters' hashes at a common revision after
 * each change of the voters, and when etcd raises CORRUPT. The data of a majority of all voters counts as correct. A
 * voter that differs quarantines its data and rejoins as a new member.
 */
import type { Decision } from '../../../model/agent-decision.ts';
import type { HashCheck, MemberView } from '../../../model/agent-observed-state.ts';
import type { EtcdStatus } from '../../../model/local-etcd-state.ts';
import { type Member, votersOf } from '../../../model/member.ts';
import type { Quorum } from '../../../model/member-list-query-result.ts';
import { decideLeadershipTransfer, removeMember, wait } from '../build-decisions.ts';
import { TIMEOUTS_MS } from '../timeouts.ts';

/** The name of the alarm in a member's `errors` (etcd 3.5–3.7). */
const ALARM_CORRUPT = 'CORRUPT';

/**
 * Returns whether etcd has raised the CORRUPT alarm. While the alarm is active, etcd rejects all reads and writes of
 * keys.
 */
export function isCorrupt({ errors }: Pick<EtcdStatus, 'errors'>): boolean {
  return errors.some((error) => error.includes(ALARM_CORRUPT));
}

/**
 * Returns the next step to resolve a CORRUPT alarm. The alarm is disarmed only if a comparison that started after the
 * alarm shows that all voters agree.
 */
export function resolveCorruptAlarm(
  view: MemberView,
  quorum: Quorum,
  status: EtcdStatus,
): Decision | undefined {
  if (!isCorrupt(status)) {
    return undefined;
  }
  const { hashCheck, corruptSinceMs } = view.history;
  const isAfterAlarm = hashCheck.checkedAtMs >= (corruptSinceMs ?? view.nowMs);
  switch (isAfterAlarm ? verdictOn(view, quorum) : 'unasked') {
    case 'equal':
      return {
        kind: 'disarm-corrupt-alarm',
        stage: 'serving',
        reason: 'DataAgrees',
        message: 'All voters have the same data at a common revision. Disarming the CORRUPT alarm.',
      };
    case 'unequal':
      return (
        replaceInconsistentVoter(view, quorum) ??
        waitWithCorruptAlarm(
          'No majority of the voters has the same data, so the alarm stays active. Take a snapshot of each member, find the members that differ, and replace their volumes.',
        )
      );
    case 'under-way':
    case 'unknown':
      return waitWithCorruptAlarm("Waiting for the comparison of the voters' hashes to finish.");
    case 'unasked':
      return compare(quorum, 'DataCorrupt', "etcd raised the CORRUPT alarm. Comparing the voters' hashes.");
  }
}

function waitWithCorruptAlarm(detail: string): Decision {
  return wait(
    'serving',
    'DataCorrupt',
    `etcd raised the CORRUPT alarm and rejects all reads and writes. ${detail}`,
  );
}

/** Compares the voters' hashes at a common revision, once after each change of the voters (F20). */
export function compareHashes(view: MemberView, quorum: Quorum): Decision | undefined {
  switch (verdictOn(view, quorum)) {
    case 'equal':
    case 'under-way':
    case 'unknown':
      return undefined;
    case 'unequal':
      return (
        replaceInconsistentVoter(view, quorum) ??
        wait(
          'serving',
          'HashMismatch',
          'The voters have different data at the same revision, and no majority agrees. This cannot be repaired automatically. Take a snapshot of each member, find the members that differ, and replace their volumes.',
        )
      );
    case 'unasked':
      return view.self.comparesHashes && !hasSameVotersAsUnhashedStart(view, quorum)
        ? compare(
            quorum,
            'HashesUnverified',
            'The set of voters has changed. Comparing their data hashes at a common revision to verify that all voters have the same data.',
          )
        : undefined;
  }
}

function hasSameVotersAsUnhashedStart(
  { history: { unhashedStart } }: MemberView,
  { members }: Quorum,
): boolean {
  const now = membershipKeyOf(members);
  return unhashedStart !== null && (unhashedStart.membershipKey ?? now) === now;
}

/** Returns the result of the last comparison of the current voters, or `unasked` if a new comparison is due. */
function verdictOn(
  { history: { hashCheck }, nowMs }: MemberView,
  { members }: Quorum,
): HashCheck['verdict'] | 'unasked' {
  const { membershipKey, verdict, checkedAtMs } = hashCheck;
  const isRetryDue = verdict === 'unknown' && nowMs - checkedAtMs >= TIMEOUTS_MS.hashRetry;
  return membershipKey !== membershipKeyOf(members) || isRetryDue ? 'unasked' : verdict;
}

function compare({ members }: Quorum, reason: 'HashesUnverified' | 'DataCorrupt', message: string): Decision {
  const clientUrls = votersOf(members)
    .map((voter) => voter.clientUrls[0] ?? '')
    .filter((url) => url !== '');
  const membershipKey = membershipKeyOf(members);
  return { kind: 'compare-hashes', stage: 'serving', reason, message, membershipKey, clientUrls };
}

function replaceInconsistentVoter(view: MemberView, quorum: Quorum): Decision | undefined {
  const { odd } = view.history.hashCheck;
  const voters = votersOf(quorum.members);
  const member = voters.find(({ clientUrls }) => odd !== undefined && clientUrls[0] === odd);
  const successor = voters.find((voter) => voter !== member);
  if (member === undefined || successor === undefined) {
    return undefined;
  }
  const found = `The data of member ${member.id} (${member.name}) differs from the data of a majority of the voters`;
  return member.id === quorum.leader.id
    ? decideLeadershipTransfer(
        quorum,
        successor.id,
        'HashMismatch',
        `${found}. Transferring leadership to member ${successor.id} before the removal.`,
      )
    : removeMember(
        member.id,
        quorum,
        'HashMismatch',
        `${found}. Removing the member so that it rejoins as a new member.`,
      );
}

/** Returns a key that identifies a set of voters, so that each set is compared only once. */
export function membershipKeyOf(members: readonly Member[]): string {
  return votersOf(members)
    .map((voter) => voter.id)
    .toSorted()
    .join(',');
}
