import { text as textOf } from 'node:stream/consumers';
import type { BackupStore } from '../adapters/storage/backup-store.ts';
import { ENDINGS, MANIFEST_ENDING } from './backup-names.ts';
import { BackupTooNewError } from './backup-too-new.ts';
import type { BackupManifest } from './manifest.ts';
import { parseManifest } from './manifest.ts';

/** The store holds no backup that fits the request. */
export class NoBackupError extends Error {
  readonly code = 'BACKUP_MISSING';
}

/** The store returns other bytes than the manifest describes. */
export class BackupDamagedError extends Error {
  readonly code = 'BACKUP_DAMAGED';
}

/** Reads the manifest called `name`. @throws NoBackupError, BackupDamagedError, BackupTooNewError, StoreError */
export async function readManifest(
  store: BackupStore,
  name: string,
  signal: AbortSignal,
): Promise<BackupManifest> {
  const manifest = parseManifest(await textOf(await store.read(name, signal)));
  const place = `${store.place}${name}`;
  if ('invalid' in manifest) {
    throw errorOf(place, manifest);
  }
  const { stored } = manifest;
  if (stored.name.replace(ENDINGS, MANIFEST_ENDING) !== name) {
    throw new BackupDamagedError(`${place} is the manifest of another backup: restore ${stored.name}`);
  }
  return manifest;
}

function errorOf(
  place: string,
  { why, invalid }: Extract<ReturnType<typeof parseManifest>, { invalid: string }>,
): Error {
  switch (why) {
    case 'newer-format':
      return new BackupTooNewError(`${place} cannot be read: ${invalid}`);
    case 'damaged':
      return new BackupDamagedError(
        `${place} was damaged after it was stored, since ${invalid}: restore another backup`,
      );
    case 'no-manifest':
      return new NoBackupError(`${place} is no backup's manifest, since ${invalid}: restore another backup`);
  }
}
