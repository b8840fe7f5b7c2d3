import type { ObservedCluster } from '../../../../resources/read/observed-cluster.ts';
import { timestampOf } from '../../../../runtime/timestamp.ts';
import type { Verdict } from './conditions.ts';

/** Returns whether the cluster has the backups that its schedules promise, or undefined if it has no schedule. */
export function backupVerdict({ schedules = [] }: ObservedCluster): Verdict | undefined {
  const late = schedules.find((schedule) => schedule.late !== undefined);
  if (late !== undefined) {
    const message = `EtcdBackup ${late.name}: ${late.late?.slice(0, CAUSE_CHARS_MAX)} See: kubectl describe etcdbackup ${late.name}`;
    return { status: 'False', reason: 'BackupLate', message };
  }
  const [newest] = schedules
    .flatMap(({ name, lastSuccessMs }) => (lastSuccessMs === undefined ? [] : { name, lastSuccessMs }))
    .toSorted((a, b) => b.lastSuccessMs - a.lastSuccessMs);
  if (newest !== undefined) {
    const message = `EtcdBackup ${newest.name} stored the last backup at ${timestampOf(newest.lastSuccessMs)}.`;
    return { status: 'True', reason: 'BackupsOnTime', message };
  }
  const [first] = schedules;
  return (
    first && {
      status: 'Unknown',
      reason: 'BackupAwaited',
      message: `EtcdBackup ${first.name} has not stored a backup yet.`,
    }
  );
}

/** Leaves room for the command at the end of the message. */
const CAUSE_CHARS_MAX = 800;

/** Returns a verdict only if a schedule has found the backups of an earlier cluster of this name. */
export function predecessorVerdict({ schedules = [] }: ObservedCluster): Verdict | undefined {
  const message = schedules.find(({ predecessor }) => predecessor !== undefined)?.predecessor;
  return message === undefined ? undefined : { status: 'True', reason: 'PredecessorBackups', message };
}
