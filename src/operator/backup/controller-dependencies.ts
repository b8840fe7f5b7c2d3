import type { EventRecorder } from '../../adapters/controller-runtime/events/event-recorder.ts';
import type { WorkResult } from '../../adapters/controller-runtime/queue/work-queue.ts';
import { valueOrRetry } from '../../adapters/kube/api-call-outcome.ts';
import type { ObjectReader, ObjectWriter } from '../../adapters/kube/object-client-interface.ts';
import type { ResourceType } from '../../adapters/kube/resource-type.ts';
import { ETCD_BACKUP } from '../../api/custom-resource-kinds.ts';
import type { EtcdBackupStatus } from '../../api/types/etcd-backup.ts';
import { findCondition } from '../../cluster/status-conditions.ts';
import type { ResolvedBackup } from '../../resources/backup/resolved-backup-spec.ts';
import type { ResourceSettings } from '../../resources/operator-wide-settings.ts';
import type { CachedBackup } from '../../resources/read/parse-backup-resource.ts';
import type { Clock } from '../../runtime/clock.ts';
import type { Logger } from '../../runtime/logger.ts';
import type { BackupScheduleCache } from '../cluster/observe/backup-schedule-cache.ts';
import type { Warnings } from '../cluster/observe/read-warning-events.ts';
import type { AppliedObjects, VersionMark } from '../objects/applied-objects.ts';
import type { CachedDeployment, CachedJob, CachedJobPod } from './parse-jobs-and-deployments.ts';

export type BackupOptions = {
  readonly reader: ObjectReader;
  readonly writer: ObjectWriter;
  readonly settings: ResourceSettings;
  /** Returns the cluster `namespace/name` if it can be backed up. */
  readonly clusterOf: (key: string) => ResolvedBackup['cluster'] | undefined;
  /** Returns the cached version mark of a CronJob, ServiceAccount, Role or RoleBinding. */
  readonly childOf: (type: ResourceType, namespace: string, name: string) => VersionMark | undefined;
  /** Receives the health of each schedule, for the status and the metrics of its cluster. */
  readonly schedules: Pick<BackupScheduleCache, 'record' | 'forget'>;
  readonly events: Pick<EventRecorder, 'record'>;
  readonly logger: Logger;
  readonly clock: Clock;
};

/** The options, with the state of one backup. */
export type BackupDeps = BackupOptions & {
  readonly applied: AppliedObjects;
  readonly warnings: Warnings;
};

/** The cached backups and backup workloads of one cluster. */
export type Workloads = {
  readonly backups: readonly CachedBackup[];
  readonly jobs: readonly CachedJob[];
  readonly pods: readonly CachedJobPod[];
  readonly deploymentOf: (name: string) => CachedDeployment | undefined;
};

/** Some problems appear only in Events or after a delay, so unfinished work is polled. */
export const POLL: WorkResult = { kind: 'again', afterMs: 10_000 };

/** Writes the status unless the object has changed, and reports a new problem in an Event and in the log. */
export async function writeStatus(
  { writer, events, logger }: BackupDeps,
  backup: CachedBackup,
  status: EtcdBackupStatus,
  signal: AbortSignal,
): Promise<void> {
  const { name, namespace, uid, resourceVersion } = backup;
  const outcome = await writer.applyStatus(
    ETCD_BACKUP,
    { metadata: { name, namespace, uid, resourceVersion }, status },
    signal,
  );
  if (outcome.kind !== 'done') {
    valueOrRetry(`the status of EtcdBackup ${name}`, outcome);
    return;
  }

  for (const { type, status: conditionStatus, reason, message } of status.conditions ?? []) {
    const before = findCondition(backup.status, type);
    const isProblem =
      type === 'Ready'
        ? conditionStatus === 'False' && reason !== 'ClusterMissing'
        : conditionStatus === 'True';
    if (
      isProblem &&
      (before?.reason !== reason || (status.phase === 'Failed' && backup.status.phase !== 'Failed'))
    ) {
      const { apiVersion, kind } = ETCD_BACKUP;
      events.record({ apiVersion, kind, namespace, name, uid }, { type: 'Warning', reason, message });
      logger.warn({ backup: `${namespace}/${name}`, reason }, message);
    }
  }
}
