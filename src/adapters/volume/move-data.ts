/** Moves data within a volume. Everything is a rename, so a crash leaves it at one of the two places. */
import { access, mkdir, readdir, readFile, rename, rm, rmdir } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { MARKER_FILE } from '../../model/marker.ts';
import type { Reason } from '../../model/reason.ts';
import type { Clock } from '../../runtime/clock.ts';
import { errorCode } from '../../runtime/error-text.ts';
import { readMarker } from './marker-file.ts';
import { FETCHED_PLACE, ROOT_PLACE } from './plain-data.ts';
import { NOTE_FILE } from './quarantined-copies.ts';
import { flushDirectory, writeFileDurably } from './write-file-durably.ts';

const DATA = 'data';
export const QUARANTINE = 'quarantine';
/** etcd complains of data that others than its own user may read (`TouchDirAll`, 3.5–3.7). */
const DATA_MODE = 0o700;

/** Where etcd's own data directory lies on the volume at `root`. */
export function dataDirectoryOf(root: string): string {
  return join(root, DATA);
}

/** `generation`: the restored one that the data makes way for; then the marker is kept beside it, too. */
type Why = { readonly reason: Reason; readonly message: string; readonly generation?: number };

/** Moves what lies at `from` into `quarantine/`, with a note; gives the folder that it is in. */
export async function quarantineData(
  root: string,
  clock: Clock,
  from: string | undefined,
  why: Why,
): Promise<string> {
  const place = join(await quarantineOf(root), `${fileTime(clock)}-${why.reason}`);
  await mkdir(place);
  const note = { ...why, setAsideAt: clock.timestamp() };
  await writeFileDurably(join(place, NOTE_FILE), `${JSON.stringify(note, null, 2)}\n`);
  if (why.generation !== undefined) {
    await keepMarker(root, place);
  }
  await moveDataDirectory(join(root, from ?? DATA), join(place, DATA), from === ROOT_PLACE);
  await flushDirectory(place);
  await flushDirectory(dirname(place));
  await flushDirectory(root);
  return place;
}

/** It says what else is known of the data, such as that its member was removed. */
async function keepMarker(root: string, place: string): Promise<void> {
  const marker = join(root, MARKER_FILE);
  if ((await readMarker(marker)).kind === 'present') {
    await writeFileDurably(join(place, MARKER_FILE), await readFile(marker, 'utf8'));
  }
}

/** Makes what lies at `place` into `data/`. */
export async function takeIn(root: string, place: string): Promise<void> {
  await moveDataDirectory(join(root, place), dataDirectoryOf(root), place === ROOT_PLACE);
  await flushDirectory(root);
}

/** Makes the copy in the folder `place` into `data/` again; nothing else is left of that folder. */
export async function takeBack(root: string, clock: Clock, place: string): Promise<void> {
  const folder = join(root, place);
  await access(join(folder, DATA));
  await clearTheWay(root, clock);
  await rename(join(folder, DATA), dataDirectoryOf(root));
  await flushDirectory(folder);
  await flushDirectory(root);
  await rm(join(folder, NOTE_FILE), { force: true });
  await rm(join(folder, MARKER_FILE), { force: true });
  // It stays where people have put something into it.
  await rmdir(folder).catch(() => undefined);
  // Files of a backup that nobody ever started, and that are fetched anew where they are wanted.
  await rm(join(root, FETCHED_PLACE), { recursive: true, force: true });
}

/** An etcd that was killed before it made its log has left a database, over which nothing can be renamed. */
async function clearTheWay(root: string, clock: Clock): Promise<void> {
  const names = await readdir(dataDirectoryOf(root)).catch((error: unknown) => {
    if (errorCode(error) === 'ENOENT') {
      return [];
    }
    throw error;
  });
  if (names.length > 0) {
    const message = 'It was left without a log by a restore that was given up.';
    await quarantineData(root, clock, undefined, { reason: 'ForeignData', message });
  }
}

/** A root stays where it is, and only what is etcd's goes: a crash in between leaves an empty directory at `to`. */
async function moveDataDirectory(from: string, to: string, isRoot: boolean): Promise<void> {
  if (!isRoot) {
    await rename(from, to);
    return;
  }
  await makeDirectory(to, DATA_MODE);
  await rename(join(from, 'member'), join(to, 'member'));
  await flushDirectory(to);
}

/** Never makes the root itself: a mount point that vanished would come back as an empty volume. */
export async function quarantineOf(root: string): Promise<string> {
  const directory = join(root, QUARANTINE);
  await makeDirectory(directory);
  return directory;
}

/** Makes the directory unless it is there. */
async function makeDirectory(path: string, mode?: number): Promise<void> {
  await mkdir(path, { mode }).catch((error: unknown) => {
    if (errorCode(error) !== 'EEXIST') {
      throw error;
    }
  });
}

/** Sortable, and valid in a file name everywhere. */
export function fileTime(clock: Clock): string {
  return clock.timestamp().replaceAll(':', '').replace('.', '-');
}
