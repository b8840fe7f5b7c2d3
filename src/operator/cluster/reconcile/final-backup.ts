/**
 * Takes the final backup that `spec.backupBeforeDelete` requests, and deletes the volumes only after it has completed.
 */

import { failureText } from '../../../adapters/kube/api-call-outcome.ts';
import { ETCD_BACKUP } from '../../../api/custom-resource-kinds.ts';
import { isEphemeral } from '../../../cluster/desired-spec.ts';
import { formationOf } from '../../../cluster/members/cluster-formation-state.ts';
import { safetyBackupName } from '../../../resources/backup/one-off-backup.ts';
import { CLAIM } from '../../../resources/kubernetes-resource-kinds.ts';
import { readBackup } from '../../../resources/read/parse-backup-resource.ts';
import { errorText } from '../../../runtime/error-text.ts';
import { sentenceOf } from '../../backup/diagnose-stuck-backup-pods.ts';
import { ensureSafetyBackup } from '../../backup/ensure-safety-backup.ts';
import type { SafetyBackupStatus } from '../../backup/safety-backup-status.ts';
import {
  operationIdOf,
  SAFETY_BACKUP_MS_MAX,
  safetyBackupStatusOf,
} from '../../backup/safety-backup-status.ts';
import type { Step, StepContext } from './run-reconcile-steps.ts';
import { CONTINUE, deleteObject, runForEach } from './run-reconcile-steps.ts';

const POLL_MS = 2_000;

/** Waits for the final backup. If it fails or cannot be taken, the deletion continues with a Warning. */
export const awaitFinalBackup: Step = failOnError(async (context, signal) => {
  const { observed, announce } = context;
  const { cluster, name, nowMs } = observed;
  const backup = await finalBackup(context, signal);
  if (backup === undefined || backup.kind === 'complete') {
    return CONTINUE;
  }
  const deletedAtMs = Date.parse(cluster.metadata.deletionTimestamp ?? '');
  if (backup.kind === 'under-way' && nowMs - deletedAtMs < SAFETY_BACKUP_MS_MAX) {
    return { kind: 'wait', why: 'waiting for the final backup', afterMs: POLL_MS };
  }
  const why = backup.kind === 'given-up' ? backup.why : 'the backup did not complete in time';
  const volumes = isEphemeral(observed) ? '' : ' The volumes are retained.';
  announce('WithoutBackup', `Deleting ${name} without a final backup: ${sentenceOf(why)}${volumes}`);
  return CONTINUE;
});

/** With a final backup, the StatefulSet retains the volumes, and they are deleted here only if that backup has completed. */
export const deleteBackedUpVolumes: Step = failOnError(async (context, signal) => {
  const { cluster, claims } = context.observed;
  if (
    cluster.spec.storage?.retentionPolicy?.whenDeleted !== 'Delete' ||
    (await finalBackup(context, signal))?.kind !== 'complete'
  ) {
    return CONTINUE;
  }
  return runForEach(
    claims.filter(({ deleting }) => !deleting),
    ({ name, uid }) => deleteObject(context, CLAIM, { name, uid }, signal, `PersistentVolumeClaim ${name}`),
  );
});

/** Turns a failed request for the backup into a failed step, so that the deletion is reported and retried. */
function failOnError(run: Step): Step {
  return (context, signal) =>
    run(context, signal).catch((error: unknown) => ({ kind: 'failed', why: errorText(error) }));
}

/** Returns the state of the final backup, or undefined if the spec requests none or the cluster never had data. */
async function finalBackup(
  context: StepContext,
  signal: AbortSignal,
): Promise<SafetyBackupStatus | undefined> {
  const { statefulSet, cluster, namespace, name, uid, nowMs } = context.observed;
  const templateName = cluster.spec.backupBeforeDelete?.backupName;
  if (
    templateName === undefined ||
    (formationOf(context.observed) !== 'Formed' && cluster.status?.clusterID === undefined)
  ) {
    return undefined;
  }
  const request = { namespace, cluster: name, operationId: operationIdOf('end', uid), templateName, nowMs };
  if (statefulSet !== undefined && !statefulSet.deleting && statefulSet.replicas !== 0) {
    return ensureSafetyBackup(context, request, signal);
  }
  const found = await context.reader.read(
    ETCD_BACKUP,
    { namespace, name: safetyBackupName(name, request.operationId) },
    signal,
  );
  if (found.kind !== 'done' && found.kind !== 'not-found') {
    throw new Error(`failed to read the final backup of ${name}: ${failureText(found)}`);
  }
  // Later passes of the deletion report the same cause as the first one, so that they repeat one Event.
  const backup = found.kind === 'done' ? readBackup(found.value) : undefined;
  const result = backup && safetyBackupStatusOf(backup.status, backup.createdAtMs, nowMs);
  if (result !== undefined && result.kind !== 'under-way') {
    return result;
  }
  const isHibernated = cluster.spec.size === 0 || statefulSet?.replicas === 0;
  const why = isHibernated
    ? 'the cluster is hibernated, so no member is running to take a backup from'
    : 'the members have already stopped';
  return { kind: 'given-up', why };
}
