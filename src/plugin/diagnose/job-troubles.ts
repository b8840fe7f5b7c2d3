/** Problems of backups, archives and restores, from their own status. */

import type { Condition } from '../../api/types/kubernetes.ts';
import type { KeptBackup } from '../../resources/read/read-backup.ts';
import type { Observation } from '../inspect/observation.ts';
import type { Trouble } from './trouble.ts';

/** A single backup that has failed is worth mentioning for this long. */
const RECENT_MS = 3_600_000;

/** A schedule reports the problems of its runs and of its archive itself. */
export function failingBackups({ backups, atMs }: Observation): readonly Trouble[] {
  return backups
    .filter(({ schedule }) => backups.every(({ name }) => name !== schedule))
    .toSorted((a, b) => Number(b.isSchedule) - Number(a.isSchedule))
    .flatMap(({ name, status, isSchedule, createdAtMs }) => {
      const ready = status.conditions?.find((each) => each.type === 'Ready' && each.status === 'False');
      const isOver =
        status.phase === 'Failed' &&
        !isSchedule &&
        (atMs - createdAtMs > RECENT_MS || backups.some((each) => succeededAfter(each, createdAtMs)));
      if (ready === undefined || isOver || ready.reason === 'Running' || ready.reason === 'ClusterMissing') {
        return [];
      }
      const isRetried = status.phase === 'Running';
      const message = `EtcdBackup ${name}${isRetried ? ' has failed and is retried' : ''}: ${ready.message}`;
      return [
        { reason: reasonOfTrouble(ready, isSchedule, isRetried), message, object: `etcdbackup ${name}` },
      ];
    });
}

function succeededAfter({ status }: KeptBackup, ms: number): boolean {
  return Date.parse(status.completionTime ?? '') > ms;
}

function reasonOfTrouble({ reason }: Condition, isSchedule: boolean, isRetried: boolean): Trouble['reason'] {
  if (isSchedule) {
    return reason === 'ArchiveInterrupted' ? 'ArchiveInterrupted' : 'BackupLate';
  }
  return isRetried ? 'BackupRetried' : 'BackupFailed';
}

/** An interruption that has not exceeded `maxLag` yet is only in the condition `Archiving`. */
export function interruptedArchives({ backups }: Observation): readonly Trouble[] {
  return backups.flatMap(({ name, spec, status }) => {
    const archiving = status.conditions?.find(({ type }) => type === 'Archiving');
    if (archiving?.reason !== 'Interrupted' || spec.suspend === true) {
      return [];
    }
    const message = `EtcdBackup ${name}: ${archiving.message}`;
    return [{ reason: 'ArchiveInterrupted', message, object: `etcdbackup ${name}` }];
  });
}

export function waitingRestores({ restores }: Observation): readonly Trouble[] {
  return restores.flatMap(({ name, status }) => {
    const ready = status.conditions?.find(({ type }) => type === 'Ready');
    if (status.phase !== 'Pending' || ready === undefined) {
      return [];
    }
    const message = `EtcdRestore ${name} waits: ${ready.message}`;
    return [{ reason: 'RestoreWaits', message, object: `etcdrestore ${name}` }];
  });
}
