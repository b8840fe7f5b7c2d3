/** Chooses the EtcdBackup whose store and settings a command uses. Pure. */

import type { EtcdBackup } from '../../api/types/etcd-backup.ts';
import { oneOffBackupSpec, safetyBackupName } from '../../resources/backup/one-off-backup.ts';
import type { CachedBackup } from '../../resources/read/parse-backup-resource.ts';
import { compactTimestampOf } from '../output/compact-timestamp.ts';
import { PluginError } from '../plugin-error.ts';

/**
 * Returns the named EtcdBackup, or else the cluster's EtcdBackup that `findTemplateBackup` selects.
 *
 * @param errorSuffix the end of the error message if there is no such EtcdBackup
 * @throws PluginError BACKUP_PLACE_UNKNOWN
 */
export function chooseBackup(
  backups: readonly CachedBackup[],
  cluster: string,
  named: string | undefined,
  errorSuffix: string,
): CachedBackup {
  const found =
    named === undefined
      ? findTemplateBackup(backups.filter(({ spec }) => spec.clusterName === cluster))
      : backups.find(({ name }) => name === named);
  if (found === undefined) {
    const problem =
      named === undefined ? `${cluster} has no EtcdBackup` : `there is no EtcdBackup "${named}"`;
    throw new PluginError('BACKUP_PLACE_UNKNOWN', `${problem}${errorSuffix}`);
  }
  return found;
}

/** Returns the EtcdBackup whose store is most likely to work: a schedule, or else the most recent successful backup. */
export function findTemplateBackup(backups: readonly CachedBackup[]): CachedBackup | undefined {
  // Admission does not check the author of the record of a run.
  const usable = backups.filter(
    ({ isDeleted, invalid, isCarriedOut }) => !isDeleted && invalid === undefined && !isCarriedOut,
  );
  const lastMs = ({ status }: CachedBackup): number =>
    Date.parse(status.lastSuccessfulTime ?? status.completionTime ?? '') || 0;
  return usable.toSorted(
    (a, b) =>
      Number(b.spec.schedule !== undefined) - Number(a.spec.schedule !== undefined) || lastMs(b) - lastMs(a),
  )[0];
}

/** Builds a one-time EtcdBackup with the same store and settings as `template`. */
export function buildManualBackup(
  cluster: string,
  namespace: string,
  template: CachedBackup,
  atMs: number,
): EtcdBackup {
  return {
    apiVersion: 'etcd.etcd.io/v1alpha1',
    kind: 'EtcdBackup',
    metadata: { name: safetyBackupName(cluster, `now-${compactTimestampOf(atMs)}`), namespace },
    spec: oneOffBackupSpec(template, cluster),
  };
}

/** `path` is set if `backup` only provides the store and the key. */
type ChosenSource = { readonly backup: CachedBackup; readonly path?: string };

/**
 * Resolves the value of `--backup`: the name of an EtcdBackup, or a path in a store. @throws PluginError
 * BACKUP_PLACE_UNKNOWN
 */
export function chooseSource(
  backups: readonly CachedBackup[],
  cluster: string,
  value: string | undefined,
  hint: string,
): ChosenSource {
  if (value === undefined) {
    // Such a backup has the data that an earlier restore was meant to replace.
    const safety = backups.filter(
      ({ precedes, spec }) => precedes === 'Restore' && spec.clusterName === cluster,
    );
    const newest = findTemplateBackup(safety)?.name;
    const suffix = newest
      ? ` except from before a restore. To undo that restore, add --backup ${newest}.`
      : hint;
    return {
      backup: chooseBackup(
        backups.filter((each) => !safety.includes(each)),
        cluster,
        undefined,
        suffix,
      ),
    };
  }
  // The name of a Kubernetes object cannot contain a slash.
  if (!value.includes('/')) {
    return { backup: chooseBackup(backups, cluster, value, hint) };
  }
  const stored = backups.filter(({ status }) => status.storagePath !== undefined);
  const exact = stored.find(({ status }) =>
    [status, ...(status.earlierBackups ?? [])].some(({ storagePath }) => storagePath === value),
  );
  const directory = value.replace(/[^/]*$/, '');
  const sameStore = findTemplateBackup(
    stored
      .filter(({ status }) => status.storagePath?.includes(directory))
      .map((run) => backups.find(({ name }) => name === run.schedule) ?? run),
  );
  return { backup: exact ?? sameStore ?? chooseBackup(backups, cluster, undefined, hint), path: value };
}
