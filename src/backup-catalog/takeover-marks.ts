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

export type Marks = {
  /** The mark that is in effect. */
  readonly takeover?: Takeover;
  /** The marks up to this time are revoked. */
  readonly revokedUntil?: string;
};

/** Interprets the names of the objects in the takeover directory of a cluster ID. */
export function marksOf(clusterID: string, names: readonly string[]): Marks {
  let marks: Marks = {};
  for (const name of names.toSorted()) {
    const [, year, month, day, hour, minute, second, revision] = NAME.exec(name) ?? [];
    const time = `${year}-${month}-${day}T${hour}:${minute}:${second}Z`;
    if (!Number.isNaN(Date.parse(time))) {
      marks =
        revision === undefined
          ? { revokedUntil: time }
          : { ...marks, takeover: { clusterID, time, revision: Number(revision) } };
    }
  }
  return marks;
}

/** @throws StoreError */
export async function findTakeover(
  store: BackupStoreClient,
  folder: string,
  clusterId: string,
  signal: AbortSignal,
): Promise<Takeover | undefined> {
  const objects = store.list(takeoverDirectoryOf(folder, clusterId), signal);
  return marksOf(clusterId, await Array.fromAsync(objects, ({ name }) => name)).takeover;
}

/** Writes a mark, or its revocation. `author` names the object that has caused it. @throws StoreError */
export async function writeTakeover(
  store: BackupStoreClient,
  folder: string,
  {
    clusterID,
    time,
    revision,
    specDigest,
  }: Omit<Takeover, 'revision'> & {
    readonly revision: number | 'revoked';
    readonly specDigest?: string | undefined;
  },
  author: string,
  signal: AbortSignal,
): Promise<void> {
  const name = `${takeoverDirectoryOf(folder, clusterID)}${time.replaceAll(/[-:]/g, '')}-${revision}.json`;
  const bytes = streamOf([Buffer.from(`${JSON.stringify({ format: 1, author, specDigest })}\n`)]);
  await store.write(name, bytes, signal).catch(ignoring('STORE_OBJECT_EXISTS'));
}
