/** Builds one-time backups that use the settings of an existing EtcdBackup. */

import type { EtcdBackupSpec } from '../../api/types/etcd-backup.ts';
import type { CachedBackup } from '../read/parse-backup-resource.ts';
import { podSettingsOf, storeOf } from './pod-cloud-identity.ts';
import { nameEndingWith } from './run-name.ts';

/** Returns whether the operator can use the store of this EtcdBackup for the safety backups of `cluster`. */
export function isActiveScheduleOf(cluster: string, { spec, invalid }: CachedBackup): boolean {
  return (
    invalid === undefined &&
    spec.schedule !== undefined &&
    spec.suspend !== true &&
    spec.clusterName === cluster
  );
}

/** Returns the spec of a one-time backup with the store, encryption and Pod settings of `model`. */
export function oneOffBackupSpec(
  model: Pick<CachedBackup, 'name' | 'spec'>,
  clusterName: string,
): EtcdBackupSpec {
  const { compression, encryption, includeSecrets, rateLimit, resources } = model.spec;
  const present = Object.entries({ compression, encryption, includeSecrets, rateLimit, resources }).filter(
    ([, value]) => value !== undefined,
  );
  return { clusterName, ...storeOf(model.spec), ...Object.fromEntries(present), ...podSettingsOf(model) };
}

/** Returns the name of a safety backup or final backup, such as `demo-before-3-7-g4`. */
export function safetyBackupName(cluster: string, operationId: string): string {
  return nameEndingWith(cluster, `-${operationId}`);
}

/**
 * Returns why a restore cannot use the name of a one-time EtcdBackup that has been re-created, with a command for each
 * backup. `command` is the requested restore.
 */
export function describeReusedName(
  { name, status }: Pick<CachedBackup, 'name' | 'status'>,
  isNewestRequested: boolean | undefined,
  command: string,
): string | undefined {
  const { conditions, earlierBackups, storagePath, etcdRevision, completionTime } = status;
  const repeated = conditions?.find(({ reason }) => reason === 'AlreadyRan');
  if (repeated === undefined || (isNewestRequested && earlierBackups !== undefined)) {
    return undefined;
  }

  const own = `revision ${etcdRevision} of ${completionTime}`;
  // The status of an earlier release refers to the first backup, and only its message has the path of the newest.
  const newestPath = /stored separately as (\S+)\. /.exec(repeated.message)?.[1];
  const choices = earlierBackups
    ? [
        [`the newest, ${own}`, '--newest'],
        ...earlierBackups.map((each) => [
          `revision ${each.revision} of ${each.time}`,
          `--backup ${each.storagePath}`,
        ]),
      ]
    : [
        ['the newest', `--backup ${newestPath}`],
        [`the first, ${own}`, `--backup ${storagePath}`],
      ];
  const listed = choices.map(([what, flags]) => `${what}, with \`${command} ${flags}\``).join('; ');
  return `Several EtcdBackups named ${name} have stored backups, and nothing was restored. Select one: ${listed}.`;
}
