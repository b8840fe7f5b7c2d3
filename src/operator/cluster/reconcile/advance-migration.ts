/** Writes the next state of a live migration. The agents make the membership changes that each state calls for. */

import type { LiveObject } from '../../../adapters/kube/kube-object.ts';
import { POD } from '../../../adapters/kube/resource-type.ts';
import { migrationOfCluster } from '../../../cluster/members/cluster-formation-state.ts';
import type { FormationRecord } from '../../../model/cluster-formation-record.ts';
import { formatFormationRecord } from '../../../model/cluster-formation-record.ts';
import type { MigrationWait } from '../../../model/migration/migration-facts.ts';
import type { MigrationRecord } from '../../../model/migration/migration-record.ts';
import { MIGRATION_KEY } from '../../../model/migration/migration-record.ts';
import { safetyBackupName } from '../../../resources/backup/one-off-backup.ts';
import { CONFIG_MAP } from '../../../resources/kubernetes-resource-kinds.ts';
import { objectNamesOf } from '../../../resources/object-names.ts';
import { ensureSafetyBackup } from '../../backup/ensure-safety-backup.ts';
import { operationIdOf } from '../../backup/safety-backup-status.ts';
import { planMigration, podsToStopForLostData } from '../plan/plan-migration.ts';
import type { ReconcileStepResult, Step, StepContext } from './run-reconcile-steps.ts';
import { CONTINUE, deleteObject, runForEach, unlessChanged, waitFor } from './run-reconcile-steps.ts';

/** Backups are not watched for a cluster, and an abort can end by a timeout. */
const POLL_MS = 2_000;

export const advanceMigration: Step = async (context, signal) => {
  const { observed } = context;
  const stopped = await runForEach(podsToStopForLostData(observed), ({ name, uid }) =>
    deleteObject(context, POD, { name, uid }, signal),
  );
  if (stopped.kind !== 'continue') {
    return stopped;
  }
  const isBackingUp =
    migrationOfCluster(observed)?.state === 'BackingUp' &&
    observed.cluster.metadata.deletionTimestamp === undefined;
  const step = planMigration(observed, isBackingUp ? await backUpSource(context, signal) : undefined);
  if (step === undefined) {
    return CONTINUE;
  }
  if (step.kind !== 'wait') {
    return writeMigration(context, step, signal);
  }
  const { reason, message } = step.awaited;
  const isPolled = reason === 'BackingUp' || reason === 'BackupMissing' || reason === 'MembersLeaving';
  return isPolled ? waitFor(reason, message, POLL_MS) : CONTINUE;
};

/** Writes the entry by compare-and-swap. `edit` can change the metadata of the ConfigMap in the same write. */
export async function writeMigration(
  { observed: { record, namespace, name }, reader, records }: StepContext,
  step: { readonly migration: MigrationRecord; readonly formation: FormationRecord },
  signal: AbortSignal,
  edit = (live: LiveObject): LiveObject => live,
): Promise<ReconcileStepResult> {
  // The cached ConfigMap is trimmed, and the update must keep its labels and owners.
  const live = await reader.read(CONFIG_MAP, { namespace, name: objectNamesOf(name).formation }, signal);
  if (live.kind !== 'done' || record.kind !== 'present') {
    return unlessChanged('the formation ConfigMap', live);
  }
  const before: Readonly<Record<string, string>> = Object(live.value['data']);
  const data = {
    ...before,
    record: formatFormationRecord(step.formation, before['record']),
    [MIGRATION_KEY]: JSON.stringify(step.migration),
  };
  const metadata = { ...edit(live.value).metadata, resourceVersion: record.resourceVersion };
  return unlessChanged(
    'the formation ConfigMap',
    await records.update(CONFIG_MAP, { ...live.value, metadata, data }, signal),
  );
}

/** Starts the backup of the source, and returns what the migration waits for. A failed backup is never skipped. */
async function backUpSource(context: StepContext, signal: AbortSignal): Promise<MigrationWait | undefined> {
  const { namespace, name: cluster, uid, nowMs } = context.observed;
  const { skipBackup, backupName: templateName } = context.observed.cluster.spec.migration ?? {};
  if (skipBackup === true) {
    return undefined;
  }
  const operationId = operationIdOf('before-migration', uid);
  const backup = await ensureSafetyBackup(
    context,
    { namespace, cluster, operationId, templateName, nowMs },
    signal,
  );
  const name = safetyBackupName(cluster, operationId);
  const skip = 'If you have taken a backup yourself, set spec.migration.skipBackup to true.';
  switch (backup?.kind) {
    case 'complete':
      return undefined;
    case 'under-way':
      return { reason: 'BackingUp', message: `Waiting for EtcdBackup ${name} to back up the source.` };
    case 'given-up':
      return {
        reason: 'BackupMissing',
        message: `The source could not be backed up: ${backup.why.replace(/\.$/, '')}. Fix the cause, and delete EtcdBackup ${name} if it exists, to try again. ${skip}`,
      };
    case undefined:
      return {
        reason: 'BackupMissing',
        message: `The source must be backed up first, but no backup store is known. Create a scheduled EtcdBackup for ${cluster}, or set spec.migration.backupName. ${skip}`,
      };
  }
}
