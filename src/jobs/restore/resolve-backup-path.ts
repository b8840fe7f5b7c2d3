/**
 * Accepts the path of a backup in every form that a user might copy: as shown in the status, relative, or as a
 * directory.
 */

import type { BackupStore } from '../../adapters/backup-store/backup-store.ts';
import { BACKUP_EXTENSIONS } from '../../backup-catalog/backup-names.ts';
import { NoBackupError } from '../../backup-catalog/catalog-errors.ts';
import { isBackupObject } from '../../backup-catalog/list-histories.ts';
import type { BackupPick } from '../../resources/restore/restore-job-config.ts';

/** Returns `pick` with a path relative to the store. A directory selects the newest backup in that directory. */
export async function resolveBackupPath(
  store: BackupStore,
  pick: BackupPick,
  signal: AbortSignal,
): Promise<BackupPick> {
  if (pick.kind === 'newest') {
    return { ...pick, folder: asFolder(relativePath(store, pick.folder)) };
  }
  const name = relativePath(store, pick.name);
  return !BACKUP_EXTENSIONS.test(name) && (await holdsBackups(store, asFolder(name), signal))
    ? {
        kind: 'newest',
        folder: asFolder(name),
        ...(pick.history === undefined ? {} : { history: pick.history }),
      }
    : { ...pick, name };
}

function relativePath({ place }: BackupStore, path: string): string {
  if (asFolder(path).startsWith(place)) {
    return path.slice(place.length);
  }
  if (/^(\w+:\/)?\//.test(path)) {
    throw new NoBackupError(`${path} is outside the configured backup store ${place}`);
  }
  return path;
}

function asFolder(path: string): string {
  return path === '' || path.endsWith('/') ? path : `${path}/`;
}

async function holdsBackups(store: BackupStore, folder: string, signal: AbortSignal): Promise<boolean> {
  for await (const { name } of store.list(folder, signal)) {
    if (isBackupObject(name)) {
      return true;
    }
  }
  return false;
}
