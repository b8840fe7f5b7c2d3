/**
 * Handles failed starts by their outcome (ADR 0023). The data counts as damaged if etcd fails on it, then starts on an
 * empty directory with the same settings, and then fails on the data again.
 *
 *     failed start ─▶ test start ─passes─▶ start ─fails─▶ damaged ─quorum─▶ quarantine and rejoin, once
 *                         └─fails─▶ the cause is outside the data: report, and retry
 */

import type { Decision } from '../../../model/agent-decision.ts';
import { type DecisionHistory, type MemberView, terminationOf } from '../../../model/agent-observed-state.ts';
import { causeOfExit, type ExitCause, fatalErrorIn } from '../../../model/etcd-termination.ts';
import { isAlive, type LocalEtcd } from '../../../model/local-etcd-state.ts';
import type { Wal } from '../../../model/member-volume-state.ts';
import { wait, writeMarker } from '../build-decisions.ts';
import { decideRejectedByPeers, isDisputed } from '../data/inconsistent-data.ts';
import { FAILED_STARTS_MAX, FREE_BYTES_MIN, TIMEOUTS_MS } from '../timeouts.ts';
import { markerOf } from './volume-data-ownership.ts';

type OwnWal = Extract<Wal, { kind: 'present' }>;
type AtGate = Extract<LocalEtcd, { kind: 'at-gate' }>;

/** Returns the decision after failed starts, or undefined if etcd should be started again. */
export function decideFailedStarts(view: MemberView, wal: OwnWal): Decision | undefined {
  const { etcd } = view;
  if (etcd.kind === 'at-gate' && isDisputed(view)) {
    return decideRejectedByPeers(view, etcd, wal.memberId);
  }
  if (etcd.kind !== 'at-gate' || etcd.failedStarts === 0) {
    return undefined;
  }

  const freeBytes = freeBytesOf(view);
  if (freeBytes < FREE_BYTES_MIN) {
    return wait(
      'gated',
      'VolumeFull',
      `etcd failed to start, and the volume has only ${freeBytes} bytes free. The data is not changed. Free up space on the volume, or increase its size.`,
    );
  }

  const damage = damageOf(view);
  if (damage !== undefined) {
    return decideDamaged(view, wal, damage);
  }
  if (awaitsTerminationReport(view, etcd)) {
    return wait('gated', 'EtcdStarting', 'etcd has exited. Waiting for Kubernetes to report why.');
  }
  if (lastExitOf(view) === 'peers-differ') {
    return decideRejectedByPeers(view, etcd, wal.memberId);
  }
  return mayBeDamaged(view) && startsSinceTest(view) !== 1
    ? {
        kind: 'test-start',
        stage: 'starting',
        reason: 'EtcdStarting',
        message: `etcd failed to start (${describeExit(view)}). Starting it once on an empty directory, to find out whether the data is the cause. That start ends with the error "invalid port" if it succeeds.`,
      }
    : waitForRemedy(view);
}

/** Returns etcd's error if it is established that etcd cannot start on the data. */
export function damageOf(view: MemberView): string | undefined {
  const { etcd, history } = view;
  if (etcd.kind !== 'at-gate') {
    return isAlive(etcd) ? undefined : (history.damage ?? undefined);
  }
  if (etcd.failedStarts === 0) {
    return undefined;
  }
  // The API server is unreachable, or the kubelet has dropped the last termination from the Pod's status.
  if (lastExitOf(view) === undefined) {
    return history.damage ?? undefined;
  }

  const isProven =
    history.damage !== null || (history.testStart?.hasPassed === true && startsSinceTest(view) === 2);
  return isProven && mayBeDamaged(view) ? describeExit(view) : undefined;
}

/** A start on the data, a test start, and another start on the data. */
const STARTS_TO_JUDGE = 3;

/** Returns whether the next starts will show if the data is damaged. A recovery waits for the result. */
export function isDamageUndecided({ etcd }: MemberView, { kind, reason }: Decision): boolean {
  const isRetrying =
    etcd.kind === 'at-gate' && etcd.failedStarts > 0 && (kind === 'resume' || reason === 'EtcdStarting');
  return (
    (isRetrying || (etcd.kind === 'starting' && !etcd.alive)) && (etcd.failedStarts ?? 0) <= STARTS_TO_JUDGE
  );
}

/** Returns the value of `DecisionHistory.testStart` after `decision`. */
export function testStartAfter(view: MemberView, decision: Decision): DecisionHistory['testStart'] {
  const { etcd, history, self, nowMs } = view;
  if (etcd.kind !== 'at-gate') {
    // A test says nothing about a failure that occurs much later.
    return 'sinceMs' in etcd && isAlive(etcd) && nowMs - etcd.sinceMs >= TIMEOUTS_MS.damagedStart
      ? null
      : history.testStart;
  }
  if (decision.kind === 'test-start') {
    const words = terminationOf(view, self.ordinal)?.words ?? '';
    return { failedStarts: etcd.failedStarts, words, hasPassed: false };
  }

  const starts = startsSinceTest(view);
  if (history.testStart === null || starts < 1) {
    return null;
  }
  return starts === 1 && lastExitOf(view) === 'test-passed'
    ? { ...history.testStart, hasPassed: true }
    : history.testStart;
}

/** Returns 1 if the last start was a test start, 2 if it was the start after that, and so on. 0 without a test. */
function startsSinceTest({ etcd, history: { testStart } }: MemberView): number {
  return etcd.kind === 'at-gate' && testStart !== null ? etcd.failedStarts - testStart.failedStarts : 0;
}

/** Returns whether the Pod's status still describes the exit before the last one. */
function awaitsTerminationReport(view: MemberView, { sinceMs }: AtGate): boolean {
  const starts = startsSinceTest(view);
  const isOutdated =
    starts === 1
      ? terminationOf(view, view.self.ordinal)?.words === view.history.testStart?.words
      : starts === 2 && lastExitOf(view) === 'test-passed';
  return isOutdated && view.nowMs - sinceMs < TIMEOUTS_MS.terminationReport;
}

/** Returns false for the causes that spare an empty directory although the data is intact. */
function mayBeDamaged(view: MemberView): boolean {
  return (
    lastExitOf(view) === 'failed' &&
    otherDataMinorOf(view) === undefined &&
    freeBytesOf(view) >= FREE_BYTES_MIN
  );
}

/** Returns the cluster version in the data during a change of the minor version, which etcd may reject. */
function otherDataMinorOf({ volume, self }: MemberView): number | undefined {
  const minor = volume.kind === 'readable' ? volume.databaseMinor : undefined;
  return minor === self.etcdVersion.minor ? undefined : minor;
}

function decideDamaged(view: MemberView, wal: OwnWal, damage: string): Decision | undefined {
  const { etcd, voters, nowMs } = view;
  const marker = markerOf(view);
  const fact = `etcd cannot start on this data (${damage}), although it starts on an empty directory.`;
  if (voters.kind !== 'linearizable') {
    const message = `${fact} The other members have no quorum, so the data is kept.`;
    const isRetryDue = etcd.kind === 'at-gate' && nowMs - etcd.sinceMs >= TIMEOUTS_MS.damagedStart;
    return isRetryDue ? undefined : wait('gated', 'DataDamaged', message);
  }
  // A user may have repaired the data, so a quarantine needs the cause of the last failure.
  if (lastExitOf(view) === undefined) {
    return undefined;
  }

  const message = `${fact} The other members have a quorum, so the data is quarantined and the member rejoins as a new member.`;
  return marker !== undefined && marker.damagedMember === undefined
    ? writeMarker({ ...marker, damagedMember: wal.memberId }, 'gated', 'DataUnusable', message)
    : { kind: 'set-data-aside', stage: 'gated', reason: 'DataUnusable', message };
}

/** Stops after one replacement. This also applies after the leader has removed the learner that never started. */
export function waitIfFreshCopyFailed(view: MemberView, { memberId }: OwnWal): Decision | undefined {
  const damage = damageOf(view);
  const { damagedMember = memberId } = markerOf(view) ?? {};
  return damage === undefined || damagedMember === memberId
    ? undefined
    : wait(
        'gated',
        'DataDamaged',
        `etcd cannot start on this data (${damage}), which is already a fresh copy from the leader. The member is not replaced again. Either this disk or the leader's database is damaged: take a backup, do not restart the other members, and then replace this volume.`,
      );
}

/** Allows another replacement once the fresh copy serves. */
export function recordRepair(view: MemberView): Decision | undefined {
  const marker = markerOf(view);
  if (marker?.damagedMember === undefined) {
    return undefined;
  }

  const { damagedMember, ...repaired } = marker;
  const message = `The damaged data of member ${damagedMember} is no longer in use. Recording the repair in the marker file on the volume.`;
  return writeMarker(repaired, 'serving', 'Serving', message);
}

/** Returns a wait if this etcd is older than the cluster version. etcd would exit, even at a first start. */
export function decideOldEtcd({ self, voters }: MemberView): Decision | undefined {
  const minors =
    voters.kind === 'linearizable'
      ? voters.members.flatMap(({ contact }) =>
          contact.kind === 'answers' ? (contact.clusterMinor ?? []) : [],
        )
      : [];
  const clusterMinor = Math.max(0, ...minors);
  return clusterMinor > self.etcdVersion.minor
    ? waitWithOldEtcd(self.etcdVersion.minor, `the cluster runs 3.${clusterMinor}`)
    : undefined;
}

function waitWithOldEtcd(minor: number, why: string): Decision {
  return wait(
    'gated',
    'EtcdTooOld',
    `This member's etcd 3.${minor} is too old: ${why}. The data is intact and is not changed. Set this member's version back to the version of the other members.`,
  );
}

/** Reports why the first starts of a new member fail. A start that was only interrupted is repeated immediately. */
export function decideFailedFirstStarts(view: MemberView): Decision | undefined {
  return (lastExitOf(view) ?? 'interrupted') === 'interrupted' ? undefined : waitForRemedy(view);
}

/** Reports a cause outside the data. A user may have fixed the cause, so the start is retried periodically. */
function waitForRemedy(view: MemberView): Decision | undefined {
  const { etcd, self, nowMs } = view;
  const exit = lastExitOf(view);
  if (
    etcd.kind !== 'at-gate' ||
    etcd.failedStarts === 0 ||
    exit === 'test-passed' ||
    nowMs - etcd.sinceMs >= TIMEOUTS_MS.failedStart
  ) {
    return undefined;
  }
  if (exit === 'too-old') {
    return waitWithOldEtcd(self.etcdVersion.minor, `a newer version wrote the data (${describeExit(view)})`);
  }

  const hasTestFailed = startsSinceTest(view) === 1 && exit === 'failed';
  if (etcd.failedStarts < FAILED_STARTS_MAX && !hasTestFailed) {
    return undefined;
  }
  if (exit === 'memory') {
    return wait(
      'gated',
      'OutOfMemory',
      `etcd ran out of memory during startup ${etcd.failedStarts} times in a row. The data is not changed. Increase the memory limit of the etcd container. The agent retries every minute.`,
    );
  }

  const dataMinor = otherDataMinorOf(view);
  const sentences = [
    `etcd exited during startup ${etcd.failedStarts} times in a row (${describeExit(view)}).`,
    ...(hasTestFailed ? ['It also fails on an empty directory.'] : []),
    ...(dataMinor === undefined
      ? []
      : [`The data is from etcd 3.${dataMinor}, so the change of version may be the cause.`]),
    'The data is not changed. Check the etcd log. The agent retries every minute.',
  ];
  return wait('gated', 'EtcdFails', sentences.join(' '));
}

function lastExitOf(view: MemberView): ExitCause | undefined {
  const end = terminationOf(view, view.self.ordinal);
  return end && causeOfExit(end);
}

function describeExit(view: MemberView): string {
  const end = terminationOf(view, view.self.ordinal);
  if (end === undefined) {
    return 'cause unknown';
  }

  const error =
    fatalErrorIn(end.words) ?? (view.volume.kind === 'readable' ? view.volume.databaseError : undefined);
  return `exit status ${end.exitCode}${error === undefined ? '' : `: ${error}`}`;
}

/** Returns the free space on the volume, or infinity if the file system does not report it. */
function freeBytesOf(view: MemberView): number {
  const space = view.volume.kind === 'readable' ? view.volume.space : undefined;
  return space?.freeBytes ?? Number.POSITIVE_INFINITY;
}
