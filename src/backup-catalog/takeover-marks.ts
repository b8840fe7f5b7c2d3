/**
 * A takeover mark says that a restore has replaced a cluster. The name of a mark has everything that a reader needs, so
 * no text from the store reaches a status. A revocation cancels all marks up to its time.
 */

import type { BackupStoreClient } from '../adapters/backup-store/backup-store.ts';
import type { Takeover } from '../api/types/backup-catalog.ts';
import { streamOf } from '../runtime/byte-stream.ts';
import { ignoring } from './catalog-errors.ts';

const NAME = /\/takeover\/(\d{4})(\d\d)(\d\d)T(\d\d)(\d\d)(\d\d)Z-(?:(\d{1,16})|revoked)\.json$/;

/** Marks are in the first history of a cluster ID, so that they also apply after a rollback of the volumes. */
export function takeoverDirectoryOf(folder: string, clusterId: string): string {
  return `${folder}${clusterId}/takeover/`;
}

/** Returns the mark that is in effect after one more object. Objects must come in the order of their names. */
export function nextTakeover(
  before: Takeover | undefined,
  clusterID: string,
  name: string,
): Takeover | undefined {
  const [, year, month, day, hour, minute, second, revision] = NAME.exec(name) ?? [];
  const time = `${year}-${month}-${day}T${hour}:${minute}:${second}Z`;
  if (Number.isNaN(Date.parse(time))) {
    return before;
  }
  return revision === undefined ? undefined : { clusterID, time, revision: Number(revision) };
}

/** @throws StoreError */
export async function findTakeover(
  store: BackupStoreClient,
  folder: string,
  clusterId: string,
  signal: AbortSignal,
): Promise<Takeover | undefined> {
  let takeover: Takeover | undefined;
  for await (const { name } of store.list(takeoverDirectoryOf(folder, clusterId), signal)) {
    takeover = nextTakeover(takeover, clusterId, name);
  }
  return takeover;
}

/** Writes a mark, or its revocation. `author` tells a person who reads the object where it came from. @throws StoreError */
export async function writeTakeover(
  store: BackupStoreClient,
  folder: string,
  { clusterID, time, revision }: Omit<Takeover, 'revision'> & { readonly revision: number | 'revoked' },
  author: string,
  signal: AbortSignal,
): Promise<void> {
  const name = `${takeoverDirectoryOf(folder, clusterID)}${time.replaceAll(/[-:]/g, '')}-${revision}.json`;
  const bytes = streamOf([Buffer.from(`${JSON.stringify({ format: 1, author })}\n`)]);
  await store.write(name, bytes, signal).catch(ignoring('STORE_OBJECT_EXISTS'));
}
