/** Derives the status of an EtcdRestore from the restore record. No decision depends on this status. */

import type { EtcdRestoreStatus, RestorePhase } from '../../api/types/etcd-restore.ts';
import { stampCondition } from '../../cluster/status-conditions.ts';
import type { Problem } from '../../model/problem-reason-and-message.ts';
import { acceptOrRejectRequest } from '../../model/restore/accept-or-reject-request.ts';
import type { RestoreFacts } from '../../model/restore/state-machine-types.ts';
import type { FinishedRestore, PreparedData, Transaction } from '../../model/restore-progress-record.ts';
import type { CachedRestore } from '../../resources/read/parse-restore-resource.ts';
import { timestampOf } from '../../runtime/timestamp.ts';

/** The values that the status of one restore should report. */
export type DesiredRestoreStatus = Problem & {
  readonly phase: RestorePhase;
  readonly active?: Transaction;
  readonly survivorAddress?: string | undefined;
  readonly data?: PreparedData | undefined;
  /** Set for a scheduled rehearsal. The Job of a single rehearsal writes this field itself. */
  readonly rehearsal?: EtcdRestoreStatus['rehearsal'];
};

const MARK_REMAINS =
  'If the takeover mark was written, it remains. The condition Superseded of the old cluster says how to revoke it.';

/**
 * Returns the desired status, or undefined if the status should not change. `progress` belongs to the running restore.
 */
export function desiredRestoreStatusOf(
  restore: CachedRestore,
  facts: RestoreFacts,
  progress: Problem | undefined,
): DesiredRestoreStatus | undefined {
  const record = facts.stored.restores;
  const request = facts.requests.find(({ uid }) => uid === restore.uid);
  if (record === undefined || request === undefined || request.result !== undefined) {
    return undefined;
  }

  const { active } = record;
  if (active?.uid === restore.uid) {
    return progress && { ...progress, active, phase: phaseOf(active, progress), data: active.committed };
  }

  const finished = record.history.find(({ uid }) => uid === restore.uid);
  if (finished !== undefined) {
    const { outcome, reason, message = 'The restore has finished.', data } = finished;
    return outcome === 'Failed'
      ? {
          phase: 'Failed',
          reason,
          message: restore.spec.takeOver ? `${message} ${MARK_REMAINS}` : message,
          data,
        }
      : { phase: 'Completed', reason, message, data };
  }

  const admission = acceptOrRejectRequest(request, record, facts);
  if (admission.kind === 'repeated') {
    return { phase: 'Failed', reason: 'AlreadyRan', message: repetitionText(admission.earlier) };
  }
  return admission.kind === 'pending' ? { ...admission.progress, phase: 'Pending' } : undefined;
}

function phaseOf({ state }: Transaction, { reason }: Problem): RestorePhase {
  if (state !== 'Preparing') {
    return state === 'Joining' ? 'Joining' : 'Restoring';
  }
  // Any other reason in this state is an obstacle, or an error that the Job retries.
  return reason === 'Downloading' ? 'Downloading' : 'Pending';
}

export function repetitionText({ outcome, reason, at }: FinishedRestore): string {
  const result = outcome === 'Failed' ? `failed with reason ${reason}` : 'completed';
  return `A restore with this name and spec ${result} at ${timestampOf(Date.parse(at))}, and a restore never runs twice. Nothing was changed. To restore again, create the EtcdRestore under a new name.`;
}

/** Returns the fields of the status that the operator owns. The Job owns `job` and `data`. */
export function statusOf(
  { generation, status, spec }: CachedRestore,
  desired: DesiredRestoreStatus,
  nowMs: number,
): EtcdRestoreStatus {
  const { phase, reason, message, active, survivorAddress, data, rehearsal } = desired;
  const ready = { type: 'Ready', status: phase === 'Completed' ? 'True' : 'False' } as const;
  const startTime = active === undefined ? status.startTime : timestampOf(Date.parse(active.startedAt));
  const isRestored = phase === 'Completed' && spec.dryRun !== true;
  return {
    phase,
    conditions: [stampCondition({ generation, status }, { ...ready, reason, message }, nowMs)],
    observedGeneration: generation,
    ...(active === undefined ? {} : { state: active.state }),
    ...(survivorAddress === undefined ? {} : { survivorAddress }),
    ...(startTime === undefined ? {} : { startTime }),
    ...(data === undefined ? {} : { restoredRevision: data.revision, restoredSize: data.bytes }),
    ...(data?.clusterId === undefined || spec.dryRun === true ? {} : { clusterID: data.clusterId }),
    ...(rehearsal === undefined ? {} : { rehearsal }),
    ...(isRestored ? { restoredCluster: spec.clusterName, completionTime: timestampOf(nowMs) } : {}),
  };
}

export function isReported(
  { status }: CachedRestore,
  { phase, reason, message, active, survivorAddress }: DesiredRestoreStatus,
): boolean {
  const [ready] = status.conditions ?? [];
  return (
    status.phase === phase &&
    status.state === active?.state &&
    status.survivorAddress === survivorAddress &&
    ready?.reason === reason &&
    ready.message === message
  );
}
