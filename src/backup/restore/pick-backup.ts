import { text as textOf } from 'node:stream/consumers';
import type { BackupPick } from '../../resources/restore/restore-order.ts';
import { type BackupManifest, parseManifest } from '../format/manifest.ts';
import type { BackupStore } from '../store/backup-store.ts';
import { ENDINGS, MANIFEST_ENDING, readSnapshotName } from '../take/backup-names.ts';
import { BackupTooNewError } from './backup-too-new.ts';
import { BackupDamagedError } from './read-snapshot.ts';

/** The store holds no backup that fits, or what it holds is none. */
export class NoBackupError extends Error {
  readonly code = 'BACKUP_MISSING';
}

/** The manifest of the backup to restore. @throws NoBackupError, BackupDamagedError, BackupTooNewError, StoreError */
export async function pickBackup(
  store: BackupStore,
  pick: BackupPick,
  signal: AbortSignal,
): Promise<BackupManifest> {
  const name =
    pick.kind === 'named'
      ? `${pick.name.replace(ENDINGS, '')}${MANIFEST_ENDING}`
      : await newestIn(store, pick, signal);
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

async function newestIn(
  store: BackupStore,
  { folder, schedule, untilMs, untilRevision }: Extract<BackupPick, { kind: 'newest' }>,
  signal: AbortSignal,
): Promise<string> {
  let newest: { readonly name: string; readonly takenAtMs: number } | undefined;
  for await (const { name } of store.list(folder, signal)) {
    const found = name.endsWith(MANIFEST_ENDING) ? readSnapshotName(name) : undefined;
    const fits =
      found !== undefined &&
      (schedule === undefined || found.schedule === schedule) &&
      found.takenAtMs <= (untilMs ?? Number.POSITIVE_INFINITY) &&
      found.revision <= (untilRevision ?? Number.POSITIVE_INFINITY);
    if (fits && found.takenAtMs >= (newest?.takenAtMs ?? 0)) {
      newest = { name, takenAtMs: found.takenAtMs };
    }
  }
  if (newest === undefined) {
    const until = untilMs === undefined ? '' : ` of ${new Date(untilMs).toISOString()} or before`;
    const upTo = untilRevision === undefined ? '' : ` up to revision ${untilRevision}`;
    throw new NoBackupError(`${store.place}${folder} holds no complete backup${until}${upTo}`);
  }
  return newest.name;
}
