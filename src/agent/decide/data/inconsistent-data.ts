/**
 * Detects and repairs voters with inconsistent data. The agent compares the voters' hashes at a common revision after
 * each change of the voters, and when etcd raises CORRUPT. The data of a majority of independent copies counts as
 * correct. A voter that differs quarantines its data and rejoins as a new member.
 */
import type { Decision } from '../../../model/agent-decision.ts';
import type { HashCheck, MemberView } from '../../../model/agent-observed-state.ts';
import { waitedMs } from '../../../model/agent-observed-state.ts';
import type { EtcdStatus } from '../../../model/local-etcd-state.ts';
import { type EtcdId, type Member, quorumOf, votersOf } from '../../../model/member.ts';
import type { Quorum } from '../../../model/member-list-query-result.ts';
import { decideLeadershipTransfer, wait, writeMarker } from '../build-decisions.ts';
import { findQuorum } from '../membership/find-quorum-and-leader.ts';
import { removeMember } from '../membership/remove-member.ts';
import { markerOf, walOf } from '../startup/volume-data-ownership.ts';
import { TIMEOUTS_MS } from '../timeouts.ts';
import { copyToVerify, doubtAboutWitnesses } from './independent-witnesses.ts';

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
  const again = recheckDifference(view, quorum);
  if (again !== undefined) {
    return again;
  }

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
      return view.history.hashCheck.isContradicted ||
        (view.self.comparesHashes && !hasSameVotersAsUnhashedStart(view, quorum))
        ? compare(
            quorum,
            'HashesUnverified',
            view.history.hashCheck.isContradicted
              ? 'Two voters have different revisions at the same applied index. Comparing all voters.'
              : 'The set of voters has changed. Comparing their data hashes at a common revision to verify that all voters have the same data.',
          )
        : undefined;
  }
}

/** Compares the voters after this member has received a leader's database, so that the copy becomes a witness. */
export function verifyCopy(view: MemberView, { dbSizeBytes }: EtcdStatus): Decision | undefined {
  const index = copyToVerify(view);
  const finding = findQuorum(view.voters);
  if (index === undefined || !finding.found || votersOf(finding.quorum.members).length < 2) {
    return undefined;
  }

  const { quorum } = finding;
  const { odd, raftIndex = index, checkedAtMs } = view.history.hashCheck;
  const again = recheckDifference(view, quorum);
  if (again !== undefined) {
    return again;
  }

  const verdict = verdictOn(view, quorum);
  if (verdict === 'unequal') {
    const name = quorum.members.find(({ clientUrls }) => odd !== undefined && clientUrls[0] === odd)?.name;
    const found =
      name === undefined
        ? 'The voters have different data'
        : `The data of ${name} differs from the data of the other voters`;
    return wait('serving', 'HashMismatch', `${found}, and this member is a recent copy. ${DIVIDED_ADVICE}`);
  }

  const isDue =
    (verdict === 'unasked' || raftIndex < index) &&
    view.nowMs - checkedAtMs >= dbSizeBytes * VERIFY_MS_PER_BYTE;
  const message = "This member has received a leader's database. Comparing the data of all voters.";
  return isDue ? compare(quorum, 'HashesUnverified', message) : undefined;
}

/** The time between two verifications. A hash blocks each voter for 9 s per GB, which is 1.5% of this time. */
const VERIFY_MS_PER_BYTE = 600_000 / 1e9;

/** Repeats a comparison that has found a difference, and reports the difference until there is a new result. */
function recheckDifference(view: MemberView, quorum: Quorum): Decision | undefined {
  const { hasDiffered, membershipKey } = view.history.hashCheck;
  const verdict = verdictOn(view, quorum);
  if (!hasDiffered || membershipKey !== membershipKeyOf(quorum.members) || verdict === 'unequal') {
    return undefined;
  }
  return verdict === 'unasked'
    ? compare(quorum, 'HashMismatch', RECHECK_MESSAGE)
    : wait('serving', 'HashMismatch', RECHECK_MESSAGE);
}

const RECHECK_MESSAGE = 'The voters had different data in the last comparison. Comparing them again.';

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
  const ageMs = nowMs - checkedAtMs;
  const isRetryDue =
    (verdict === 'unknown' && ageMs >= TIMEOUTS_MS.hashRetry) ||
    (verdict === 'unequal' && ageMs >= TIMEOUTS_MS.hashRecheck);
  return membershipKey !== membershipKeyOf(members) || isRetryDue || hashCheck.isContradicted
    ? 'unasked'
    : verdict;
}

function compare(
  { members, leader }: Quorum,
  reason: 'HashesUnverified' | 'HashMismatch' | 'DataCorrupt',
  message: string,
): Decision {
  const clientUrls = votersOf(members)
    .map((voter) => voter.clientUrls[0] ?? '')
    .filter((url) => url !== '');
  const membershipKey = membershipKeyOf(members);
  return {
    kind: 'compare-hashes',
    stage: 'serving',
    reason,
    message,
    membershipKey,
    clientUrls,
    raftIndex: leader.raftIndex,
  };
}

function replaceInconsistentVoter(view: MemberView, quorum: Quorum): Decision | undefined {
  const { odd, agreeing = [], checkedAtMs } = view.history.hashCheck;
  const voters = votersOf(quorum.members);
  const member = voters.find(({ clientUrls }) => odd !== undefined && clientUrls[0] === odd);
  const witnesses = voters.filter(({ clientUrls }) => agreeing.includes(clientUrls[0] ?? ''));
  const [successor] = witnesses;
  if (member === undefined || successor === undefined) {
    return undefined;
  }
  const found = `The data of member ${member.id} (${member.name}) differs from the data of a majority of the voters`;
  const doubt = doubtAboutWitnesses(view, witnesses, voters.length);
  if (doubt !== undefined) {
    const detail = `${found}, but ${doubt}. ${DIVIDED_ADVICE}`;
    return view.history.corruptSinceMs === null
      ? wait('serving', 'HashMismatch', detail)
      : waitWithCorruptAlarm(detail);
  }

  if (view.nowMs - checkedAtMs >= TIMEOUTS_MS.hashRetry) {
    return compare(quorum, 'HashMismatch', RECHECK_MESSAGE);
  }
  return member.id === quorum.leader.id
    ? decideLeadershipTransfer(
        quorum,
        successor.id,
        'HashMismatch',
        `${found}. Transferring leadership to member ${successor.id} before the removal.`,
      )
    : removeMember(
        view,
        member.id,
        quorum,
        'HashMismatch',
        `${found}. Removing the member so that it rejoins as a new member.`,
      );
}

const DIVIDED_ADVICE =
  'Every copy is kept. Compare the data of the members, and replace the volumes of those that are wrong.';

/**
 * Handles a start that etcd's initial corruption check has rejected. The check fails on a difference from any one peer,
 * so the agent first compares the peers with each other. Without a quorum, etcd starts without the check,
 * unless the data is already disputed.
 */
export function decideRejectedByPeers(
  view: MemberView,
  { sinceMs }: { readonly sinceMs: number },
  memberId: EtcdId,
): Decision | undefined {
  const finding = findQuorum(view.voters);
  if (!finding.found && isDisputed(view)) {
    return wait(
      'gated',
      'QuorumLost',
      'The other voters have no quorum. This member does not start, because its data differs from their data and would be overwritten. If the other voters do not return, recover from the member that has the correct data.',
    );
  }
  if (!finding.found) {
    // One failed query must not let the data serve.
    return waitedMs(view, 'gated') >= TIMEOUTS_MS.lostQuorum ? undefined : finding.wait;
  }

  const voters = votersOf(finding.quorum.members);
  const peers = {
    ...finding.quorum,
    members: voters.filter(({ id, contact }) => id !== memberId && contact.kind === 'answers'),
  };
  const found = 'etcd does not start, because its data differs from the data of another voter';
  const { hashCheck } = view.history;
  const verdict = verdictOn(view, peers);
  if (
    hashCheck.membershipKey === '' ||
    hashCheck.checkedAtMs < sinceMs ||
    (verdict === 'unasked' && isDisputed(view))
  ) {
    return {
      ...compare(peers, 'HashesUnverified', `${found}. Comparing the other voters.`),
      stage: 'starting',
    };
  }

  if (verdict === 'under-way' || verdict === 'unknown') {
    return wait('starting', 'HashesUnverified', `${found}. Waiting for the comparison of the other voters.`);
  }
  // The rejection may no longer apply, so etcd must check again.
  if (verdict === 'unasked') {
    return undefined;
  }

  const doubt =
    verdict === 'equal'
      ? doubtAboutWitnesses(view, peers.members, voters.length)
      : 'the other voters also differ from each other';
  if (doubt === undefined) {
    const message = `${found}. A majority of the voters agrees, so the data is quarantined and the member rejoins as a new member.`;
    return { kind: 'set-data-aside', stage: 'gated', reason: 'DataUnusable', message };
  }

  const marker = markerOf(view);
  const message = `${found}, but ${doubt}. ${DIVIDED_ADVICE}`;
  const differsFromMajority = verdict === 'equal' && peers.members.length >= quorumOf(voters.length);
  return differsFromMajority && marker !== undefined && !isDisputed(view)
    ? writeMarker({ ...marker, disputedMember: memberId }, 'starting', 'HashMismatch', message)
    : wait('starting', 'HashMismatch', message);
}

/** etcd's own check does not protect disputed data, because the check passes after the peers have compacted. */
export function isDisputed(view: MemberView): boolean {
  const wal = walOf(view);
  return wal?.kind === 'present' && markerOf(view)?.disputedMember === wal.memberId;
}

/** Returns a key that identifies a set of voters, so that each set is compared only once. */
export function membershipKeyOf(members: readonly Member[]): string {
  return votersOf(members)
    .map((voter) => voter.id)
    .toSorted()
    .join(',');
}
