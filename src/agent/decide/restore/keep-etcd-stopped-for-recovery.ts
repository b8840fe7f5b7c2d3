/**
 * A member's part in a recovery from quorum loss: it reports the end of its WAL, and keeps etcd stopped while it is
 * fenced.
 */

import type { Decision } from '../../../model/agent-decision.ts';
import type { MemberView } from '../../../model/agent-observed-state.ts';
import { wait } from '../build-decisions.ts';
import { migrationOf } from '../migration/join-source.ts';
import { awaitsAdoption, recordOf, versionedRecordOf, walOf } from '../startup/volume-data-ownership.ts';
import { TIMEOUTS_MS } from '../timeouts.ts';

/** Returns a wait while a recovery compares the WALs or reads the data, or undefined if the member is not fenced. */
export function waitForRecovery(view: MemberView): Decision | undefined {
  const { record, history } = view;
  const isFenced = record.known ? isFencedForRecovery(view) : history.isFenced;
  const doubt = record.known
    ? ''
    : ` The agent cannot read from the Kubernetes API whether the recovery has ended (${record.why}).`;
  return isFenced
    ? wait(
        'gated',
        'HeldForRecovery',
        `The cluster is being recovered from a surviving member. etcd stays stopped during the recovery, and the data is not changed.${doubt}`,
      )
    : undefined;
}

/**
 * Returns whether the data stays fenced if the next read of the record fails. A Job may be copying it. After the cutover,
 * it stays fenced until it is in quarantine.
 */
export function isFencedAfter(view: MemberView, { kind }: Decision): boolean {
  const { etcd, history } = view;
  if (kind === 'stop-etcd') {
    return isFencedForRecovery(view);
  }
  // A member that keeps running may not read the record again, and so would miss the removal of the fence.
  if (etcd.kind === 'running' || walOf(view)?.kind === 'none') {
    return false;
  }

  const isCurrent = recordOf(view)?.phase === 'Formed' && kind !== 'set-data-aside';
  return etcd.kind === 'at-gate' && isCurrent ? isFencedForRecovery(view) : history.isFenced;
}

/**
 * The network of a new Pod may work only after some seconds. If a restore has replaced or fenced the data, a start
 * without the record gets the Pod deleted, and the next Pod would do the same.
 */
export function waitForFirstRecord({ record, voters, etcd, nowMs }: MemberView): Decision | undefined {
  const isEarly = etcd.kind === 'at-gate' && nowMs - etcd.sinceMs < TIMEOUTS_MS.firstRecord;
  return isEarly && !record.known && voters.kind !== 'linearizable'
    ? wait(
        'gated',
        'IntentUnknown',
        `Neither the Kubernetes API nor a quorum responds yet (${record.why}). etcd starts without them after ${TIMEOUTS_MS.firstRecord / 1_000} s.`,
      )
    : undefined;
}

/**
 * Returns whether the end of the WAL must be read. Without a quorum, and before an adoption, it shows which member has
 * the newest data. Before a start, it shows whether the volume was rolled back, or is ahead of a migration's source.
 */
export function needsLogEnd(view: MemberView): boolean {
  const { etcd, volume, voters } = view;
  const migration =
    volume.kind === 'readable' && volume.wal.kind === 'present' ? migrationOf(view) : undefined;
  if (
    migration !== undefined &&
    (etcd.kind === 'at-gate' || migration.lost !== undefined || voters.kind === 'silent')
  ) {
    return true;
  }
  switch (etcd.kind) {
    case 'at-gate':
      return (
        isFencedForRecovery(view) ||
        (volume.kind === 'readable' && volume.wal.kind === 'present') ||
        awaitsAdoption(view)
      );
    case 'starting':
      // An etcd that has exited looks the same during its restart backoff.
      return etcd.alive ? !etcd.hasLeader : view.nowMs - etcd.sinceMs >= TIMEOUTS_MS.terminationReport;
    case 'running':
      return etcd.status.leaderId === null && !etcd.status.isLearner;
    default:
      return false;
  }
}

/** Returns the data directory, relative to the volume, that the Job of a recovery may read now. */
export function dataPathForRecovery(view: MemberView, { reason }: Decision): string | undefined {
  if (reason === 'HeldForRecovery') {
    return 'data';
  }
  // If the Job's Pod is lost after the cutover, its successor reads the survivor's quarantined copy.
  const { record, restore } = versionedRecordOf(view) ?? {};
  const isSurvivor = restore?.seed === view.self.ordinal && restore.generation === record?.generation;
  const copies =
    isSurvivor && record.phase !== 'Formed' && view.volume.kind === 'readable' ? view.volume.discarded : [];
  const copy = copies?.findLast(({ generation }) => generation === record?.generation);
  return copy === undefined ? undefined : `${copy.place}/data`;
}

export function isFencedForRecovery(view: Pick<MemberView, 'record'>): boolean {
  const { record, hold } = versionedRecordOf(view) ?? {};
  return record?.phase === 'Formed' && hold?.generation === record.generation;
}
