/** Writes the next state of a live migration. The agents make the membership changes that each state calls for. */

import type { LiveObject } from '../../../adapters/kube/kube-object.ts';
import type { ObjectWriter, RecordClient } from '../../../adapters/kube/object-client-interface.ts';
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
import type { SafetyBackupDeps } from '../../backup/ensure-safety-backup.ts';
import { ensureSafetyBackup } from '../../backup/ensure-safety-backup.ts';
import { operationIdOf } from '../../backup/safety-backup-status.ts';
import type { ClusterObservation } from '../observe/observe-cluster.ts';
import { planMigration, podsToStopForLostData } from '../plan/plan-migration.ts';
import type { ReconcileStepResult, Step } from './run-reconcile-steps.ts';
import { CONTINUE, unlessChanged } from './run-reconcile-steps.ts';

export type MigrationContext = SafetyBackupDeps & {
  readonly observed: ClusterObservation;
  readonly writer: Pick<ObjectWriter, 'apply' | 'remove'>;
  readonly records: Pick<RecordClient, 'update'>;
};

/** Backups are not watched for a cluster, and an abort can end by a timeout. */
const POLL_MS = 2_000;

export const advanceMigration: Step<MigrationContext> = {
  name: 'migration',
  run: async (context, signal) => {
    const { observed, writer } = context;
    for (const { name, uid } of podsToStopForLostData(observed)) {
      const removed = await writer.remove(POD, { namespace: observed.namespace, name }, { uid }, signal);
      const end = unlessChanged(`the deletion of Pod ${name}`, removed);
      if (end.kind !== 'continue') {
        return end;
      }
    }
    const isBackingUp =
      migrationOfCluster(observed)?.state === 'BackingUp' &&
      observed.cluster.metadata.deletionTimestamp === undefined;
    const step = planMigration(observed, isBackingUp ? await backUpSource(context, signal) : undefined);
    if (step === undefined || step.kind === 'wait') {
      const { reason, message } = step?.kind === 'wait' ? step.awaited : { reason: undefined, message: '' };
      const isPolled = reason === 'BackingUp' || reason === 'BackupMissing' || reason === 'MembersLeaving';
      return isPolled
        ? { kind: 'wait', why: message, afterMs: POLL_MS, awaited: { reason, message } }
        : CONTINUE;
    }
    return writeMigration(context, step, signal);
  },
};

/** Writes the entry by compare-and-swap. `edit` can change the metadata of the ConfigMap in the same write. */
export async function writeMigration(
  { observed: { record, namespace, name }, reader, records }: MigrationContext,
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
async function backUpSource(
  context: MigrationContext,
  signal: AbortSignal,
): Promise<MigrationWait | undefined> {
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
