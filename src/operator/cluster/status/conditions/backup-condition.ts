import { REVOKE_TAKEOVER_ANNOTATION } from '../../../../api/annotations.ts';
import { desiredSizeOf } from '../../../../cluster/desired-spec.ts';
import type { ObservedCluster } from '../../../../resources/read/observed-cluster.ts';
import { timestampOf } from '../../../../runtime/timestamp.ts';
import type { Verdict } from './format-status-conditions.ts';
import { verdict } from './format-status-conditions.ts';

/**
 * Returns the BackupReady verdict: whether the scheduled backups are on time. Returns undefined if there is no
 * schedule.
 */
export function backupVerdict({ schedules = [] }: ObservedCluster): Verdict | undefined {
  const late = schedules.find((schedule) => schedule.late !== undefined);
  if (late !== undefined) {
    const message = `EtcdBackup ${late.name}: ${late.late?.slice(0, CAUSE_CHARS_MAX)} For details, run: kubectl describe etcdbackup ${late.name}`;
    return verdict('False', 'BackupLate', message);
  }
  const [newest] = schedules
    .flatMap(({ name, lastSuccessMs }) => (lastSuccessMs === undefined ? [] : { name, lastSuccessMs }))
    .toSorted((a, b) => b.lastSuccessMs - a.lastSuccessMs);
  if (newest !== undefined) {
    const message = `EtcdBackup ${newest.name} completed the latest backup at ${timestampOf(newest.lastSuccessMs)}.`;
    return verdict('True', 'BackupsOnTime', message);
  }
  const [first] = schedules;
  return (
    first && verdict('Unknown', 'BackupAwaited', `EtcdBackup ${first.name} has not completed a backup yet.`)
  );
}

/** Leaves space for the command at the end of the message. */
const CAUSE_CHARS_MAX = 800;

/** Returns a verdict only if a schedule has found backups of an earlier cluster with this name. */
export function predecessorVerdict({ schedules = [] }: ObservedCluster): Verdict | undefined {
  const message = schedules.find(({ predecessor }) => predecessor !== undefined)?.predecessor;
  return message === undefined ? undefined : verdict('True', 'PredecessorBackups', message);
}

/** Returns a verdict only if a restore has replaced this cluster. */
export function supersededVerdict({ takeover, cluster, pods }: ObservedCluster): Verdict | undefined {
  if (takeover === undefined) {
    return undefined;
  }
  const { name, namespace } = cluster.metadata;
  const message = [
    `A restore of revision ${takeover.revision} took over from this cluster at ${takeover.time}. The new cluster lacks later writes.`,
    desiredSizeOf({ cluster }) === 0 && pods.length === 0
      ? 'The members are stopped, and their volumes are retained.'
      : 'This cluster can still accept writes, so move its clients to the new cluster.',
    `To keep using this cluster instead, run: kubectl -n ${namespace} annotate --overwrite etcdcluster ${name} ${REVOKE_TAKEOVER_ANNOTATION}=${takeover.time}`,
  ].join(' ');
  return verdict('True', 'TakenOver', message);
}

/** Returns when any schedule last completed a backup, or 0 if none has. */
export function lastBackupMsOf({ schedules = [] }: ObservedCluster): number {
  return Math.max(0, ...schedules.map(({ lastSuccessMs = 0 }) => lastSuccessMs));
}
