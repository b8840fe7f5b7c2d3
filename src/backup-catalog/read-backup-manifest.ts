import { text as textOf } from 'node:stream/consumers';
import * as v from 'valibot';
import type { BackupStoreClient } from '../adapters/backup-store/backup-store.ts';
import { valueAt } from '../api/validation/value-at-field-path.ts';
import { parseJson } from '../runtime/parse-json.ts';
import { BACKUP_EXTENSIONS, directoryOf, locateSnapshot, MANIFEST_EXTENSION } from './backup-names.ts';
import { BackupDamagedError, BackupTooNewError, NoBackupError } from './catalog-errors.ts';
import type { BackupManifest, SnapshotDocuments } from './manifest.ts';
import { documentsSchema, parseManifest } from './manifest.ts';

/** Reads the manifest called `name`. @throws NoBackupError, BackupDamagedError, BackupTooNewError, StoreError */
export async function readManifest(
  store: BackupStoreClient,
  name: string,
  signal: AbortSignal,
): Promise<BackupManifest> {
  const manifest = parseManifest(await textOf(await store.read(name, signal)));
  const location = `${store.place}${name}`;
  if ('invalid' in manifest) {
    throw errorOf(location, manifest);
  }
  const located = locateManifest(manifest, name);
  if (manifestNameOf(located) !== name || isInAnotherHistory(manifest, name)) {
    throw new BackupDamagedError(
      `${location} is the manifest (metadata file) of another backup; restore ${manifest.stored.name} instead`,
    );
  }
  return located;
}

/** Returns undefined if the manifest has no documents, as those of the chart and of earlier releases. Throws like `readManifest`. */
export async function readSnapshotDocuments(
  store: BackupStoreClient,
  manifest: BackupManifest,
  signal: AbortSignal,
): Promise<SnapshotDocuments | undefined> {
  const name = manifestNameOf(manifest);
  const text = await textOf(await store.read(name, signal));
  const verified = parseManifest(text);
  if ('invalid' in verified) {
    throw errorOf(`${store.place}${name}`, verified);
  }
  const documents = valueAt(parseJson(text), 'documents');
  return v.is(documentsSchema, documents) ? documents : undefined;
}

/** Two clusters can have snapshots with the same file name. Only the directory then tells them apart. */
function isInAnotherHistory({ stored }: BackupManifest, name: string): boolean {
  const [written, found] = [stored.name, name].map((each) => locateSnapshot(each)?.id);
  return written !== undefined && found !== undefined && written !== found;
}

/** Points a manifest at the snapshot next to `name`. A backup can be copied, or be read from another directory level. */
export function locateManifest(manifest: BackupManifest, name: string): BackupManifest {
  const { stored } = manifest;
  const file = stored.name.slice(directoryOf(stored.name).length);
  return { ...manifest, stored: { ...stored, name: `${directoryOf(name)}${file}` } };
}

export function manifestNameOf({ stored }: BackupManifest): string {
  return stored.name.replace(BACKUP_EXTENSIONS, MANIFEST_EXTENSION);
}

function errorOf(
  location: string,
  { why, invalid }: Extract<ReturnType<typeof parseManifest>, { invalid: string }>,
): Error {
  switch (why) {
    case 'newer-format':
      return new BackupTooNewError(`${location} cannot be read: ${invalid}`);
    case 'damaged':
      return new BackupDamagedError(
        `${location} was damaged after it was stored: ${invalid}; restore another backup`,
      );
    case 'no-manifest':
      return new NoBackupError(`${location} is not a backup manifest: ${invalid}; restore another backup`);
  }
}
