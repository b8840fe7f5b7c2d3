/**
 * Starts a safety backup (before an upgrade or restore) or a final backup (before deletion) if a store is known, and
 * returns its status.
 */

import { type Failure, failureText, isRejection } from '../../adapters/kube/api-call-outcome.ts';
import type { LiveObject } from '../../adapters/kube/kubernetes-models.ts';
import { listAllPages } from '../../adapters/kube/list-all-pages.ts';
import type { ObjectReader, RecordClient } from '../../adapters/kube/object-client-interface.ts';
import type { CustomObject } from '../../api/custom-resource-kinds.ts';
import { ETCD_BACKUP } from '../../api/custom-resource-kinds.ts';
import type { EtcdBackup } from '../../api/types/etcd-backup.ts';
import { SAFETY_BACKUP_ANNOTATION } from '../../resources/backup/backup-job-config.ts';
import {
  isActiveScheduleOf,
  oneOffBackupSpec,
  safetyBackupName,
} from '../../resources/backup/one-off-backup.ts';
import { withCommonMetadata } from '../../resources/object-metadata.ts';
import type { ObservedCluster } from '../../resources/read/observed-cluster.ts';
import type { CachedBackup } from '../../resources/read/parse-backup-resource.ts';
import { readBackup } from '../../resources/read/parse-backup-resource.ts';
import { type SafetyBackupStatus, safetyBackupStatusOf } from './safety-backup-status.ts';

type SafetyBackupDeps = {
  readonly reader: Pick<ObjectReader, 'read' | 'list'>;
  readonly records: Pick<RecordClient, 'create'>;
  readonly observed?: Pick<ObservedCluster, 'cluster'>;
};

type SafetyBackupRequest = {
  readonly namespace: string;
  readonly cluster: string;
  /**
   * The ID of the operation that waits for the backup, such as `end-1a2b3c4d`. It is part of the backup's name, so it
   * must be the same in every call.
   */
  readonly operationId: string;
  /**
   * The EtcdBackup whose store is used. If undefined, the store of one of the cluster's schedules is used, if there is
   * any.
   */
  readonly templateName: string | undefined;
  /** Set if the cluster's data is about to be replaced, so that no restore selects this backup by default. */
  readonly isBeforeRestore?: true;
  readonly nowMs: number;
};

/** Each retained run also has an EtcdBackup, so a namespace can have many pages. */
const BACKUPS_PER_PAGE = 500;

/** Creates the backup if it does not exist, and returns its status. Returns undefined if no store is known. */
export async function ensureSafetyBackup(
  { reader, records, observed }: SafetyBackupDeps,
  { namespace, cluster, operationId, templateName, isBeforeRestore, nowMs }: SafetyBackupRequest,
  signal: AbortSignal,
): Promise<SafetyBackupStatus | undefined> {
  const name = safetyBackupName(cluster, operationId);
  const found = await reader.read(ETCD_BACKUP, { namespace, name }, signal);
  if (found.kind === 'done') {
    const createdAtMs = Date.parse(found.value.metadata.creationTimestamp ?? '');
    return safetyBackupStatusOf(readBackup(found.value).status, createdAtMs, nowMs);
  }
  if (found.kind !== 'not-found') {
    return statusAfterFailure(found);
  }

  const template = await findTemplate(reader, { namespace, cluster, templateName }, signal);
  if (template === undefined || 'kind' in template) {
    return template;
  }

  const { apiVersion, kind } = ETCD_BACKUP;
  const object: CustomObject<EtcdBackup> = {
    apiVersion,
    kind,
    metadata: withCommonMetadata(
      {
        name,
        namespace,
        annotations: { [SAFETY_BACKUP_ANNOTATION]: isBeforeRestore ? 'Restore' : 'Other' },
      },
      observed?.cluster.spec.commonMetadata,
    ),
    spec: oneOffBackupSpec(template, cluster),
  };
  const created = await records.create(ETCD_BACKUP, object, signal);
  return created.kind === 'done' || created.kind === 'conflict'
    ? { kind: 'under-way' }
    : statusAfterFailure(created);
}

/** Abandons the backup if the API server rejected the request, for example because the namespace is being deleted. */
function statusAfterFailure(failure: Failure): SafetyBackupStatus {
  return isRejection(failure)
    ? { kind: 'given-up', why: `failed to create an EtcdBackup: ${failureText(failure)}` }
    : { kind: 'under-way', problem: `A request to the API server failed: ${failureText(failure)}.` };
}

async function findTemplate(
  reader: SafetyBackupDeps['reader'],
  { namespace, cluster, templateName }: Pick<SafetyBackupRequest, 'namespace' | 'cluster' | 'templateName'>,
  signal: AbortSignal,
): Promise<CachedBackup | SafetyBackupStatus | undefined> {
  if (templateName !== undefined) {
    const found = await reader.read(ETCD_BACKUP, { namespace, name: templateName }, signal);
    if (found.kind === 'not-found') {
      const why = `EtcdBackup ${templateName}, which specifies the backup store, does not exist in this namespace`;
      return { kind: 'given-up', why };
    }
    if (found.kind !== 'done') {
      return statusAfterFailure(found);
    }
    const backup = readBackup(found.value);
    if (backup.isCarriedOut) {
      // Admission does not check the author of the record of a run, so a schedule stands in for it.
      return findTemplate(reader, { namespace, cluster, templateName: undefined }, signal).then(
        (schedule) =>
          schedule ?? {
            kind: 'given-up',
            why: `EtcdBackup ${templateName} only records a run; name its schedule instead`,
          },
      );
    }
    return backup.invalid === undefined
      ? backup
      : { kind: 'given-up', why: `EtcdBackup ${templateName} cannot be used: ${backup.invalid}` };
  }

  const isMatch = (object: LiveObject): boolean => isActiveScheduleOf(cluster, readBackup(object));
  const query = { namespace, limit: BACKUPS_PER_PAGE, isMatch, enoughMatches: 1 };
  const schedules = await listAllPages(reader, ETCD_BACKUP, query, signal);
  return schedules.kind === 'done' ? schedules.value.map(readBackup)[0] : statusAfterFailure(schedules);
}
