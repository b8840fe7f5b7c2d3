/** Finds problems of backups, archives and restores in their status. */

import type { Condition } from '../../api/types/kubernetes.ts';
import type { CachedBackup } from '../../resources/read/parse-backup-resource.ts';
import type { Observation } from '../inspect/observed-cluster-state.ts';
import type { ClusterProblem } from './cluster-problem.ts';

/** A failed one-time backup is reported for this long. */
const RECENT_MS = 3_600_000;

/** Returns failing backups. The runs of a schedule are skipped, because the schedule reports their problems. */
export function failingBackups({ backups, atMs }: Observation): readonly ClusterProblem[] {
  return backups
    .filter(({ schedule }) => backups.every(({ name }) => name !== schedule))
    .toSorted((a, b) => Number(b.isSchedule) - Number(a.isSchedule))
    .flatMap(({ name, status, isSchedule, createdAtMs }) => {
      const ready = status.conditions?.find((each) => each.type === 'Ready' && each.status === 'False');
      const isObsolete =
        status.phase === 'Failed' &&
        !isSchedule &&
        (atMs - createdAtMs > RECENT_MS || backups.some((each) => succeededAfter(each, createdAtMs)));
      if (
        ready === undefined ||
        isObsolete ||
        ready.reason === 'Running' ||
        ready.reason === 'ClusterMissing'
      ) {
        return [];
      }
      const isRetried = status.phase === 'Running';
      const message = `EtcdBackup ${name}${isRetried ? ' failed and is being retried' : ''}: ${ready.message}`;
      return [
        { reason: problemReasonOf(ready, isSchedule, isRetried), message, object: `etcdbackup ${name}` },
      ];
    });
}

function succeededAfter({ status }: CachedBackup, ms: number): boolean {
  return Date.parse(status.completionTime ?? '') > ms;
}

function problemReasonOf(
  { reason }: Condition,
  isSchedule: boolean,
  isRetried: boolean,
): ClusterProblem['reason'] {
  if (isSchedule) {
    return reason === 'ArchiveInterrupted' ? 'ArchiveInterrupted' : 'BackupLate';
  }
  return isRetried ? 'BackupRetried' : 'BackupFailed';
}

/** An interruption that has not exceeded `maxLag` yet appears only in the `Archiving` condition. */
export function interruptedArchives({ backups }: Observation): readonly ClusterProblem[] {
  return backups.flatMap(({ name, spec, status }) => {
    const archiving = status.conditions?.find(({ type }) => type === 'Archiving');
    if (archiving?.reason !== 'Interrupted' || spec.suspend === true) {
      return [];
    }
    const message = `EtcdBackup ${name}: ${archiving.message}`;
    return [{ reason: 'ArchiveInterrupted', message, object: `etcdbackup ${name}` }];
  });
}

export function waitingRestores({ restores }: Observation): readonly ClusterProblem[] {
  return restores.flatMap(({ name, status }) => {
    const ready = status.conditions?.find(({ type }) => type === 'Ready');
    if (status.phase !== 'Pending' || ready === undefined) {
      return [];
    }
    const message = `EtcdRestore ${name} is pending: ${ready.message}`;
    return [{ reason: 'RestoreWaits', message, object: `etcdrestore ${name}` }];
  });
}
