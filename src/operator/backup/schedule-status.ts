/** Derives the part of a schedule's status that the operator owns. */

import { isDeepStrictEqual } from 'node:util';
import { IGNORE_PREDECESSOR_ANNOTATION } from '../../api/annotations.ts';
import type { BackupProblem } from '../../api/backup-reasons.ts';
import type { BackupCatalog } from '../../api/types/backup-catalog.ts';
import type { EtcdBackupStatus } from '../../api/types/etcd-backup.ts';
import type { Condition } from '../../api/types/kubernetes.ts';
import { findCondition, stampCondition } from '../../cluster/status-conditions.ts';
import type { ResolvedBackup } from '../../resources/backup/resolved-backup-spec.ts';
import type { ObservedSchedule } from '../../resources/read/observed-cluster.ts';
import type { CachedBackup } from '../../resources/read/parse-backup-resource.ts';
import { timestampOf } from '../../runtime/timestamp.ts';

type Cluster = Pick<ResolvedBackup['cluster'], 'uid' | 'createdAtMs' | 'isHibernated' | 'parent'>;

const MESSAGE_CHARS_MAX = 1_024;

/** Returns the catalog if it was read with the current spec, for the current cluster. */
export function currentCatalog(
  { status: { catalog }, generation }: CachedBackup,
  cluster: Cluster | undefined,
): BackupCatalog | undefined {
  return catalog?.observedGeneration === generation && catalog.clusterUID === cluster?.uid
    ? catalog
    : undefined;
}

/**
 * Returns the time of the last successful backup. The store takes precedence over the status, because an object can
 * lose its status, and can outlive its cluster or its store.
 */
export function lastSuccessMsOf(backup: CachedBackup, cluster: Cluster | undefined): number | undefined {
  const catalog = currentCatalog(backup, cluster);
  const reportedMs = msOf(backup.status.lastSuccessfulTime);
  const isOutdated =
    reportedMs < (cluster?.createdAtMs ?? 0) ||
    (catalog?.lastBackupTime === undefined && reportedMs < msOf(catalog?.time));
  return Math.max(isOutdated ? 0 : reportedMs, msOf(catalog?.lastBackupTime)) || undefined;
}

/** Returns the sentences that point to the backups of an earlier cluster of this name, unless the user ignores them. */
export function predecessorText(backup: CachedBackup, cluster: Cluster | undefined): string | undefined {
  const { name, namespace, spec, ignoredPredecessor } = backup;
  const { catalog } = backup.status;
  const id = catalog?.clusterUID === cluster?.uid ? catalog?.predecessor : undefined;
  const historyOf = (id: string | undefined) => catalog?.histories.find((history) => history.id === id);
  const { clusterUID, latest, takeoverTime } = historyOf(id) ?? {};
  // After a restore, the catalog is out of date until the next backup.
  const isRestored =
    id === cluster?.parent ||
    (clusterUID !== undefined && clusterUID === historyOf(cluster?.parent)?.clusterUID);
  if (id === undefined || id === ignoredPredecessor || isRestored) {
    return undefined;
  }
  const end = latest === undefined ? '' : `, up to revision ${latest.revision} of ${latest.time}`;
  return [
    `The backup store has backups of an earlier cluster named ${spec.clusterName} (backup history ${id}${end}), and this cluster was not restored from them.`,
    takeoverTime && `A restore took over from that cluster at ${takeoverTime}, so newer data is elsewhere.`,
    catalog?.otherPredecessors &&
      `The backup histories ${catalog.otherPredecessors.join(', ')} are from further clusters of this name; compare them with \`kubectl etcd backups ${spec.clusterName} -n ${namespace}\`.`,
    `To ignore those backups, run \`kubectl -n ${namespace} annotate --overwrite etcdbackup ${name} ${IGNORE_PREDECESSOR_ANNOTATION}=${id}\`.`,
    'If that cluster no longer exists, add --take-over to the next command, so that later restores know its successor.',
    `To restore them, run: kubectl etcd restore ${spec.clusterName} -n ${namespace} --backup ${name} --history ${id}`,
  ]
    .filter(Boolean)
    .join(' ');
}

export function scheduleStatusOf(
  backup: CachedBackup & { readonly delayedTo?: string | undefined },
  cluster: Cluster | undefined,
  problem: BackupProblem | undefined,
  nowMs: number,
): EtcdBackupStatus & { readonly conditions: readonly [Condition, ...Condition[]] } {
  const { status, generation } = backup;
  const lastSuccessMs = lastSuccessMsOf(backup, cluster);
  const predecessor = predecessorText(backup, cluster);

  const condition = (type: string, verdict: BackupProblem & Pick<Condition, 'status'>): Condition =>
    stampCondition(backup, { type, ...verdict, message: verdict.message.slice(0, MESSAGE_CHARS_MAX) }, nowMs);
  const ready =
    problem === undefined
      ? healthyVerdict(backup, cluster, lastSuccessMs)
      : { ...problem, status: 'False' as const };
  const delay =
    backup.delayedTo === undefined || problem !== undefined
      ? ''
      : ` Many EtcdBackups share this schedule, so this one runs at "${backup.delayedTo}".`;
  const found = { status: 'True', reason: 'PredecessorBackups' } as const;

  const snapshotMs = msOf(currentCatalog(backup, cluster)?.lastBackupTime) || (lastSuccessMs ?? 0);
  const recoveryMs = Math.max(
    snapshotMs,
    lastSuccessMs === undefined ? 0 : msOf(status.archive?.confirmedTime),
  );
  const isFailed = problem !== undefined && problem.reason !== 'ClusterMissing';

  return {
    phase: isFailed
      ? 'Failed'
      : lastSuccessMs === undefined || problem !== undefined
        ? 'Pending'
        : 'Completed',
    observedGeneration: generation,
    ...(lastSuccessMs === undefined ? {} : { lastSuccessfulTime: timestampOf(lastSuccessMs) }),
    ...(recoveryMs === 0 ? {} : { recoveryPoint: timestampOf(recoveryMs) }),
    conditions: [
      condition('Ready', { ...ready, message: `${ready.message}${delay}` }),
      ...(predecessor === undefined
        ? []
        : [condition('PredecessorFound', { ...found, message: predecessor })]),
    ],
  };
}

function healthyVerdict(
  { spec, status }: CachedBackup,
  cluster: Cluster | undefined,
  lastSuccessMs: number | undefined,
): BackupProblem & Pick<Condition, 'status'> {
  if (spec.suspend === true || cluster?.isHibernated === true) {
    const why = spec.suspend === true ? 'spec.suspend is true' : `${spec.clusterName} is hibernated`;
    return { status: 'Unknown', reason: 'Suspended', message: `No backups are taken, because ${why}.` };
  }
  if (lastSuccessMs === undefined) {
    return {
      status: 'Unknown',
      reason: 'BackupAwaited',
      message: 'The schedule has not stored a backup yet.',
    };
  }
  const completed = `The last backup was completed at ${timestampOf(lastSuccessMs)}.`;
  const error = status.catalog?.retentionError;
  return error === undefined
    ? { status: 'True', reason: 'Completed', message: completed }
    : {
        status: 'True',
        reason: 'BackupsKept',
        message: `${completed} Expired backups cannot be deleted: ${error}.`,
      };
}

/** Returns whether applying `next` would leave the status as it is. */
export function isWritten(status: EtcdBackupStatus, next: EtcdBackupStatus): boolean {
  const own = (each: EtcdBackupStatus): unknown => [
    each.phase,
    each.observedGeneration,
    each.recoveryPoint,
    ...['Ready', 'PredecessorFound'].map((type) => findCondition(each, type)),
  ];
  return (
    isDeepStrictEqual(own(status), own(next)) &&
    (next.lastSuccessfulTime ?? status.lastSuccessfulTime) === status.lastSuccessfulTime
  );
}

/** Returns the size and the duration of the newest completed run. */
export function lastRunOf(runs: readonly EtcdBackupStatus[]): Pick<ObservedSchedule, 'lastRun'> {
  const [last] = runs
    .filter(
      ({ backupSize, startTime, completionTime }) =>
        backupSize !== undefined && startTime !== undefined && completionTime !== undefined,
    )
    .toSorted((a, b) => msOf(b.completionTime) - msOf(a.completionTime));
  return last === undefined
    ? {}
    : {
        lastRun: {
          sizeBytes: last.backupSize ?? 0,
          durationMs: msOf(last.completionTime) - msOf(last.startTime),
        },
      };
}

function msOf(time: string | undefined): number {
  return Date.parse(time ?? '') || 0;
}
