/** Finds and resolves what etcd leaves in `member/snap` if it stops while it receives or installs a snapshot. */

import { readdir, rename, rm } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import type { Volume } from '../../model/member-volume-state.ts';
import { databaseOf, readDatabaseProgress } from '../etcd/read-offline-cluster-metadata.ts';
import { bytesOf, orIfMissing } from './measure-disk-usage.ts';
import { flushDirectory } from './write-file-durably.ts';

/** `INDEX.snap.db` is a received database, and `TERM-INDEX.snap` records a raft snapshot (3.5 to 3.7). */
const RECEIVED_NAME = /^([0-9a-f]{16})\.snap\.db$/;
const RECORD_NAME = /^[0-9a-f]{16}-([0-9a-f]{16})\.snap$/;

/** A database that is still arriving. etcd never deletes the file of a transfer that a crash has interrupted. */
const PARTIAL_NAME = /^tmp\d+$/;

type Findings = Pick<Extract<Volume, { kind: 'readable' }>, 'pendingSnapshot' | 'receivedBytes'>;

export async function findInterruptedSnapshots(
  dataDirectory: string,
  databaseIndex: bigint | undefined,
): Promise<Findings> {
  const { directory, names } = await listSnapDirectory(dataDirectory);

  const sizes = await Promise.all(
    names.filter((name) => PARTIAL_NAME.test(name)).map((name) => bytesOf(join(directory, name))),
  );
  const pendingSnapshot = await findSkippedSnapshot(directory, names, databaseIndex ?? -1n);

  return {
    ...(sizes.length > 0 && { receivedBytes: Math.max(...sizes) }),
    pendingSnapshot,
  };
}

/**
 * Returns the received database of the newest raft snapshot, if `db` claims to include that snapshot. The claim is false
 * if a power cut has undone the rename (F88). The received file is valid either way, because the WAL has all later
 * entries. If `db` has a lower index, etcd installs the file itself.
 */
async function findSkippedSnapshot(
  directory: string,
  names: readonly string[],
  databaseIndex: bigint,
): Promise<string | undefined> {
  const newest = names
    .flatMap((name) => RECORD_NAME.exec(name)?.[1] ?? [])
    .toSorted()
    .at(-1);
  const file = names.find((name) => newest !== undefined && RECEIVED_NAME.exec(name)?.[1] === newest);
  if (file === undefined) {
    return undefined;
  }

  // etcd may have written to the file while it had the name `db`, so its own index can be higher.
  const isReadable = await readDatabaseProgress(join(directory, file)).then(
    () => true,
    () => false,
  );
  return isReadable && databaseIndex >= BigInt(`0x${newest}`) ? file : undefined;
}

/** Repeats etcd's own rename of a received database, and syncs it. */
export async function installSnapshot(dataDirectory: string, file: string): Promise<void> {
  const database = databaseOf(dataDirectory);
  await rename(join(dirname(database), file), database);
  await flushDirectory(dirname(database));
}

export async function deletePartialSnapshots(dataDirectory: string): Promise<void> {
  const { directory, names } = await listSnapDirectory(dataDirectory);
  for (const name of names.filter((each) => PARTIAL_NAME.test(each))) {
    await rm(join(directory, name), { force: true });
  }
}

async function listSnapDirectory(
  dataDirectory: string,
): Promise<{ readonly directory: string; readonly names: readonly string[] }> {
  const directory = dirname(databaseOf(dataDirectory));
  return { directory, names: await orIfMissing(readdir(directory), []) };
}
