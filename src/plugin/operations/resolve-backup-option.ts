/** Resolves the value of `--backup`: the name of an EtcdBackup, or a path in a store. */
import type { CachedBackup } from '../../resources/read/parse-backup-resource.ts';
import { chooseBackup, findTemplateBackup } from './plan-manual-backup.ts';

/** `path` is set if `backup` only provides the store and the key. */
type ChosenSource = { readonly backup: CachedBackup; readonly path?: string };

/** @throws CtlError BACKUP_PLACE_UNKNOWN */
export function chooseSource(
  backups: readonly CachedBackup[],
  cluster: string,
  value: string | undefined,
  hint: string,
): ChosenSource {
  // The name of a Kubernetes object cannot contain a slash.
  if (value?.includes('/') !== true) {
    return { backup: chooseBackup(backups, cluster, value, hint) };
  }
  const stored = backups.filter(({ status }) => status.storagePath !== undefined);
  const exact = stored.find(({ status }) => status.storagePath === value);
  const directory = value.replace(/[^/]*$/, '');
  const sameStore = findTemplateBackup(
    stored.filter(({ status }) => status.storagePath?.includes(directory)),
  );
  return { backup: exact ?? sameStore ?? chooseBackup(backups, cluster, undefined, hint), path: value };
}
