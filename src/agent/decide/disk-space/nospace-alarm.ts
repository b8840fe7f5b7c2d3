import type { Decision } from '../../../model/agent-decision.ts';
import type { MemberView, VoterStatus } from '../../../model/agent-observed-state.ts';
import { type DecisionHistory, terminationOf } from '../../../model/agent-observed-state.ts';
import { LOG_SEGMENT_BYTES } from '../../../model/disk-space-budget.ts';
import { causeOfExit } from '../../../model/etcd-termination.ts';
import type { EtcdStatus } from '../../../model/local-etcd-state.ts';
import { votersOf } from '../../../model/member.ts';
import type { ContactedMember, Quorum } from '../../../model/member-list-query-result.ts';
import { ordinalOfMember } from '../../../model/member-names-and-urls.ts';
import { decideLeadershipTransfer, wait } from '../build-decisions.ts';
import { TIMEOUTS_MS } from '../timeouts.ts';
import {
  describeFreeSpace,
  findLowVolume,
  freeSpaceOfVoter,
  hasSpaceToDisarm,
  megabytes,
  reportedFreeSpace,
} from './low-disk-space-protection.ts';

/** The name of the alarm in a member's `errors` (etcd 3.5–3.7). */
const ALARM_NOSPACE = 'NOSPACE';
/** Defragmentation blocks the member, so it must reclaim at least this share of the database. */
const RECLAIM_SHARE_MIN = 0.1;
/**
 * The alarm is disarmed when every database is below this share of its quota. Closer to the quota, it would be raised
 * again immediately.
 */
const QUOTA_SHARE_MAX = 0.9;
/** The share of the quota at which the agent warns. A database file only grows until it is defragmented. */
const QUOTA_SHARE_WARNING = 0.8;

/** Returns whether this member's etcd reports the NOSPACE alarm. */
export function isSpaceExhausted(status: EtcdStatus): boolean {
  return status.errors.some((error) => error.includes(ALARM_NOSPACE));
}

/**
 * Disarms the alarm if every database is well below its quota and the volumes have enough free space. A voter that is
 * down is ignored, because the others would otherwise reject writes until it returns.
 */
export function disarmSpaceAlarm(view: MemberView, quorum: Quorum, status: EtcdStatus): Decision | undefined {
  const answering = votersOf(quorum.members).filter(({ contact }) => contact.kind === 'answers');
  const known = reportsOf(view, answering);
  return isSpaceExhausted(status) &&
    known.length > 0 &&
    known.length === answering.length &&
    known.every((voter) => isWellBelowQuota(view, voter)) &&
    hasSpaceToDisarm(view)
    ? {
        kind: 'disarm-space-alarm',
        stage: 'serving',
        reason: 'SpaceReclaimed',
        message:
          'All databases are well below their quota, and the volumes have enough free space. Disarming the NOSPACE alarm.',
      }
    : undefined;
}

/**
 * Handles the NOSPACE alarm by defragmenting one voter at a time, followers first and the leader last. The agent never
 * compacts, because the user decides how much history to keep.
 */
export function decideSpaceAlarm(view: MemberView, quorum: Quorum, status: EtcdStatus): Decision | undefined {
  if (!isSpaceExhausted(status)) {
    return undefined;
  }

  const voters = votersOf(quorum.members);
  const known = reportsOf(view, voters);
  if (known.length < voters.length) {
    return waitWithSpaceAlarm(
      status,
      'Defragmentation has not started, because some voters have not reported their database size.',
    );
  }

  const due = known.filter(
    (report) => isWorthDefragmenting(view, report, known) && hasSpaceForCopy(view, report),
  );
  const followers = known.filter(({ voter }) => voter.id !== status.memberId);
  // A single member has no successor, so it is defragmented although it leads.
  const candidates = followers.length > 0 ? followers : known;
  const next = candidates.find((report) => due.includes(report)) ?? chooseTrial(view, candidates, known, due);
  if (next !== undefined) {
    return waitAfterFailedDefrag(view, status, voters) ?? defragment(view, next);
  }

  // Leadership moves only to a smaller database, so that it cannot move back and forth.
  const [successor] = followers.toSorted((a, b) => a.reported.dbSizeBytes - b.reported.dbSizeBytes);
  if (
    successor !== undefined &&
    due.some(({ reported }) => reported.dbSizeBytes > successor.reported.dbSizeBytes)
  ) {
    return decideLeadershipTransfer(
      quorum,
      successor.voter.id,
      'SpaceExhausted',
      `etcd raised the NOSPACE alarm, and only the leader still needs defragmentation. Transferring leadership to member ${successor.voter.id} first.`,
    );
  }

  const short = findLowVolume(view, voters);
  return short !== undefined && known.every((voter) => isWellBelowQuota(view, voter))
    ? wait(
        'serving',
        'VolumeFilling',
        `${describeFreeSpace(view, short)}, so writes are rejected (NOSPACE alarm). etcd purges old WAL segments within 30 s. If that does not free enough space, increase the volume size.`,
      )
    : waitWithSpaceAlarm(status, explainNoDefragmentation(view, known));
}

/** A defragmentation can fail by coincidence, for example in a power cut. */
const DEFRAG_ATTEMPTS_MAX = 3;

/** The agent tries again if the data has shrunk to this share since the last failure. */
const SHRUNK_SHARE = 0.75;

/** Stops a defragmentation that kills etcd. All voters have the same data, so no other voter is tried either. */
function waitAfterFailedDefrag(
  view: MemberView,
  status: EtcdStatus,
  voters: readonly ContactedMember[],
): Decision | undefined {
  const { failedDefrag } = view.history;
  if (failedDefrag === null) {
    return undefined;
  }

  const voter = voters.find((each) => clientUrlOf(each) === failedDefrag.clientUrl);
  const end = voter && terminationOf(view, ordinalOfMember(view.self.names, voter));
  if (end !== undefined && causeOfExit(end) === 'memory') {
    return wait(
      'serving',
      'OutOfMemory',
      `etcd raised the NOSPACE alarm and rejects writes. ${voter?.name} ran out of memory during its defragmentation, which holds up to 10,000 values in memory, so the agent does not repeat it. Increase the memory limit of the etcd container, or delete a quarter of the data and compact.`,
    );
  }

  const failure = `The defragmentation of ${voter?.name ?? failedDefrag.clientUrl} failed (${failedDefrag.why}).`;
  if (failedDefrag.attempts >= DEFRAG_ATTEMPTS_MAX) {
    return waitWithSpaceAlarm(
      status,
      `${failure} After ${failedDefrag.attempts} attempts, the agent waits until the data has shrunk by a quarter.`,
    );
  }
  return view.nowMs - failedDefrag.atMs < TIMEOUTS_MS.terminationReport
    ? waitWithSpaceAlarm(status, `${failure} The agent tries again shortly.`)
    : undefined;
}

/** Returns the next value of `DecisionHistory.failedDefrag`. */
export function failedDefragAfter({
  etcd,
  history: { failedDefrag },
}: MemberView): DecisionHistory['failedDefrag'] {
  if (failedDefrag === null || etcd.kind !== 'running') {
    return failedDefrag;
  }
  const hasShrunk = etcd.status.dbSizeInUseBytes <= failedDefrag.inUseBytes * SHRUNK_SHARE;
  return hasShrunk || !isSpaceExhausted(etcd.status) ? null : failedDefrag;
}

/** Returns an early warning if the database is close to its quota. */
export function describeLowSpace(view: MemberView, { dbSizeBytes }: EtcdStatus): string | undefined {
  const quotaBytes = reportedFreeSpace(view)?.quotaBytes ?? view.self.quotaBytes;
  return dbSizeBytes < quotaBytes * QUOTA_SHARE_WARNING
    ? undefined
    : `The database uses more than ${QUOTA_SHARE_WARNING * 100}% of its quota of ${megabytes(quotaBytes)}. etcd rejects writes when the quota is reached. Delete keys, compact and defragment, or increase the volume size and the quota.`;
}

/**
 * Returns the voter to defragment although its sizes promise no gain. The size in use counts partly filled pages in
 * full, so only a defragmentation shows what a compaction has freed. One voter is enough, because all have the same
 * data, and an agent tries once for each compaction.
 */
function chooseTrial(
  view: MemberView,
  candidates: readonly VoterReport[],
  known: readonly VoterReport[],
  due: readonly VoterReport[],
): VoterReport | undefined {
  const isNeeded =
    due.length === 0 &&
    known.some((report) => !isWellBelowQuota(view, report)) &&
    !known.some((report) => isDefragmented(view, report));
  return isNeeded
    ? candidates.find(
        (report) => compactRevisionOf(view, report) !== undefined && hasSpaceForCopy(view, report),
      )
    : undefined;
}

/** Returns the revision of the last compaction, if the voter is known to have finished that compaction. */
function compactRevisionOf({ keyHistory }: MemberView, { reported }: VoterReport): number | undefined {
  return reported.flushError === undefined ? keyHistory?.compactRevision : undefined;
}

/** Returns whether this agent has defragmented the voter since the last compaction. */
function isDefragmented({ history, keyHistory }: MemberView, { voter }: VoterReport): boolean {
  return (
    keyHistory !== undefined && history.defragmented.get(clientUrlOf(voter)) === keyHistory.compactRevision
  );
}

function clientUrlOf(voter: ContactedMember): string {
  return voter.clientUrls[0] ?? '';
}

function defragment(view: MemberView, report: VoterReport): Decision {
  const compactRevision = compactRevisionOf(view, report);
  return {
    kind: 'defragment',
    stage: 'serving',
    reason: 'SpaceExhausted',
    message: `etcd raised the NOSPACE alarm. Defragmenting ${report.voter.name} to reclaim the space that compaction freed.`,
    clientUrl: clientUrlOf(report.voter),
    compactRevision,
  };
}

function explainNoDefragmentation(view: MemberView, known: readonly VoterReport[]): string {
  const cramped = known.find((report) => !isWellBelowQuota(view, report) && !hasSpaceForCopy(view, report));
  if (cramped !== undefined) {
    return `${cramped.voter.name} cannot be defragmented, because its volume has no space for a copy of the database.`;
  }
  const busy = known.find(({ reported }) => reported.flushError !== undefined);
  if (busy !== undefined) {
    return `Defragmentation waits until ${busy.voter.name} confirms that no compaction is running (${busy.reported.flushError}).`;
  }
  return known.some((report) => isDefragmented(view, report))
    ? `Defragmentation cannot reclaim enough space: the database must shrink below ${QUOTA_SHARE_MAX * 100}% of its quota. The agent tries again after the next compaction.`
    : 'Defragmentation has not started, because etcd has not reported its last compaction in its metrics.';
}

function waitWithSpaceAlarm(status: EtcdStatus, detail: string): Decision {
  return wait(
    'serving',
    'SpaceExhausted',
    `etcd raised the NOSPACE alarm and rejects writes: the database size is ${status.dbSizeBytes} bytes (${status.dbSizeInUseBytes} in use). ${detail} Delete keys and compact, or increase the volume size and the quota.`,
  );
}

/** A voter and the status that its etcd reported. */
type VoterReport = { readonly voter: ContactedMember; readonly reported: VoterStatus };

function reportsOf(view: MemberView, voters: readonly ContactedMember[]): readonly VoterReport[] {
  return voters.flatMap((voter) => {
    const reported = view.voterStatuses.get(voter.id);
    return reported === undefined ? [] : [{ voter, reported }];
  });
}

/** Returns whether a database is well below the quota that its etcd was started with. */
function isWellBelowQuota(view: MemberView, { voter, reported }: VoterReport): boolean {
  return reported.dbSizeBytes < disarmBytesOf(view, voter);
}

/** Returns the size below which the voter's database must be before the alarm is disarmed. */
function disarmBytesOf(view: MemberView, voter: ContactedMember): number {
  const free = freeSpaceOfVoter(view, voter);
  const { quotaBytes = view.self.quotaBytes } = (free === 'silent' ? reportedFreeSpace(view) : free) ?? {};
  return quotaBytes * QUOTA_SHARE_MAX;
}

/**
 * Returns whether defragmentation is known to reclaim enough space, from the voter's own sizes or because the same data
 * fits on another voter. A database well below its quota is defragmented only to free space on its volume.
 */
function isWorthDefragmenting(view: MemberView, report: VoterReport, known: readonly VoterReport[]): boolean {
  const { dbSizeBytes, dbSizeInUseBytes } = report.reported;
  const reclaimed = dbSizeBytes - dbSizeInUseBytes;
  if (isDefragmented(view, report)) {
    return false;
  }
  return isWellBelowQuota(view, report)
    ? reclaimed >= LOG_SEGMENT_BYTES
    : reclaimed >= dbSizeBytes * RECLAIM_SHARE_MIN ||
        known.some(({ reported }) => reported.dbSizeBytes < disarmBytesOf(view, report.voter));
}

/**
 * Returns whether the volume has space for the copy that defragmentation writes. If the free space is unknown, it is
 * assumed to be enough.
 */
function hasSpaceForCopy(view: MemberView, { voter, reported }: VoterReport): boolean {
  const free = freeSpaceOfVoter(view, voter);
  return free === undefined || free === 'silent' || free.leftBytes > reported.dbSizeInUseBytes;
}
