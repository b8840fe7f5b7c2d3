/**
 * Moves data within a volume. Every move is a rename, so after a crash the data is at either the source or the target.
 */

import { access, mkdir, readdir, readFile, rename, rm, rmdir } from 'node:fs/promises';
import { dirname, join, sep } from 'node:path';
import type { Reason } from '../../model/agent-decision-reasons.ts';
import { MARKER_FILE } from '../../model/volume-identity-marker.ts';
import type { Clock } from '../../runtime/clock.ts';
import { errorCode } from '../../runtime/error-text.ts';
import { DATA_PLACE, findSeparateWal, ROOT_PLACE } from './find-unmanaged-etcd-data.ts';
import { NOTE_FILE } from './list-quarantined-data.ts';
import { readMarker } from './read-volume-identity-marker.ts';
import { flushDirectory, writeFileDurably } from './write-file-durably.ts';

export const QUARANTINE = 'quarantine';
/** etcd warns if other users can read its data directory (`TouchDirAll`, 3.5–3.7). */
const DATA_MODE = 0o700;

/** Returns the path of etcd's data directory on the volume at `root`. */
export function dataDirectoryOf(root: string): string {
  return join(root, DATA_PLACE);
}

/** Returns the path of the data directory of a test start. */
export function testDirectoryOf(root: string): string {
  return join(root, 'quorate-test-start');
}

/** `generation` is the restored generation that replaces the data. If it is set, the marker is saved with the data. */
type QuarantineCause = {
  readonly reason: Reason;
  readonly message: string;
  readonly generation?: number | undefined;
};

/** Moves the data at `from` into `quarantine/`, records the reason in `note.json`, and returns the new directory. */
export async function quarantineData(
  root: string,
  clock: Clock,
  from: string | undefined,
  cause: QuarantineCause,
): Promise<string> {
  const place = join(await ensureQuarantineDirectory(root), `${fileTime(clock)}-${cause.reason}`);
  await mkdir(place);
  const record = { ...cause, setAsideAt: clock.timestamp() };
  await writeFileDurably(join(place, NOTE_FILE), `${JSON.stringify(record, null, 2)}\n`);
  if (cause.generation !== undefined) {
    await copyMarker(root, place);
  }
  await moveDataDirectory(root, from, join(place, DATA_PLACE));
  await flushDirectory(place);
  await flushDirectory(dirname(place));
  await flushDirectory(root);
  return place;
}

/** Copies the marker, which has additional facts about the data, such as whether its member was removed. */
async function copyMarker(root: string, place: string): Promise<void> {
  const marker = join(root, MARKER_FILE);
  if ((await readMarker(marker)).kind === 'present') {
    await writeFileDurably(join(place, MARKER_FILE), await readFile(marker, 'utf8'));
  }
}

/** Moves the data at `place` to `data/`. */
export async function moveToDataDirectory(root: string, place: string): Promise<void> {
  await moveDataDirectory(root, place, dataDirectoryOf(root));
  await flushDirectory(root);
}

/** Moves the quarantined copy at `place` back to `data/`, and removes the rest of its directory. */
export async function restoreQuarantinedData(root: string, clock: Clock, place: string): Promise<void> {
  const copyDirectory = join(root, place);
  await access(join(copyDirectory, DATA_PLACE));
  await quarantineLeftovers(root, clock);
  await rename(join(copyDirectory, DATA_PLACE), dataDirectoryOf(root));
  await flushDirectory(copyDirectory);
  await flushDirectory(root);
  await rm(join(copyDirectory, NOTE_FILE), { force: true });
  await rm(join(copyDirectory, MARKER_FILE), { force: true });
  // The directory remains if a user has added files to it.
  await rmdir(copyDirectory).catch(() => undefined);
}

/**
 * Quarantines anything left in `data/`. An etcd that was killed before creating its WAL leaves a database, which would
 * block the rename.
 */
async function quarantineLeftovers(root: string, clock: Clock): Promise<void> {
  const names = await readdir(dataDirectoryOf(root)).catch((error: unknown) => {
    if (errorCode(error) === 'ENOENT') {
      return [];
    }
    throw error;
  });
  if (names.length > 0) {
    const message = 'A restore that was rolled back left this data without a WAL.';
    await quarantineData(root, clock, undefined, { reason: 'ForeignData', message });
  }
}

/**
 * Moves the data directory at `place`, or at `data/` if there is no place. A directory that can contain its target is
 * moved by moving only `member/`; a crash in between leaves an empty directory at `to`.
 */
async function moveDataDirectory(root: string, place: string | undefined, to: string): Promise<void> {
  const from = join(root, place ?? DATA_PLACE);
  if (place !== undefined) {
    await attachSeparateWal(root, from);
  }
  if (from === to) {
    return;
  }
  if (place !== ROOT_PLACE && place?.includes(sep) !== true) {
    await rename(from, to);
    return;
  }
  await makeDirectory(to, DATA_MODE);
  await rename(join(from, 'member'), join(to, 'member'));
  await flushDirectory(to);
}

/** Moves a WAL that etcd kept outside its data directory (`--wal-dir`) to its default location. */
async function attachSeparateWal(root: string, dataDirectory: string): Promise<void> {
  const member = join(dataDirectory, 'member');
  const names: readonly string[] = await readdir(member).catch(() => []);
  const separate = names.includes('snap') && !names.includes('wal') ? await findSeparateWal(root) : undefined;
  if (separate !== undefined) {
    await rename(join(root, separate), join(member, 'wal'));
    await flushDirectory(member);
  }
}

/**
 * Creates `quarantine/` if needed. Never creates the root: a missing mount point would then look like an empty volume.
 */
export async function ensureQuarantineDirectory(root: string): Promise<string> {
  const directory = join(root, QUARANTINE);
  await makeDirectory(directory);
  return directory;
}

/** Creates the directory if it does not exist. */
async function makeDirectory(path: string, mode?: number): Promise<void> {
  await mkdir(path, { mode }).catch((error: unknown) => {
    if (errorCode(error) !== 'EEXIST') {
      throw error;
    }
  });
}

/** Returns the current time in a format that is sortable and valid in file names on every platform. */
export function fileTime(clock: Clock): string {
  return clock.timestamp().replaceAll(':', '').replace('.', '-');
}
