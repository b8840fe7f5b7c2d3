/**
 * Holds the data of a restore until the seed starts on it. A download is renamed to the digest of its file list when it
 * is complete, so it survives a replacement of the Pod, and a partial one is never used.
 */

import { readdir, rename, rm } from 'node:fs/promises';
import { join } from 'node:path';
import { FETCHED_PLACE } from './find-unmanaged-etcd-data.ts';
import { orIfMissing } from './measure-disk-usage.ts';
import { flushDirectory } from './write-file-durably.ts';

export const PARTIAL_PLACE = join(FETCHED_PLACE, 'partial');

export function downloadPlaceOf(listSha256: string): string {
  return join(FETCHED_PLACE, listSha256);
}

/** Returns undefined if the volume has no download. `listSha256` is set if the download is complete. */
export async function findDownload(root: string): Promise<{ readonly listSha256?: string } | undefined> {
  const list = (place: string) => orIfMissing(readdir(join(root, place)), undefined);
  const names = await list(FETCHED_PLACE);
  const listSha256 = names?.find((name) => /^[0-9a-f]{64}$/.test(name));
  // The directory stays behind when its content moves to `data/`.
  const hasContent =
    listSha256 !== undefined && (await list(downloadPlaceOf(listSha256)))?.includes('member');
  return names && (hasContent ? { listSha256 } : {});
}

export async function completeDownload(root: string, listSha256: string): Promise<void> {
  await rename(join(root, PARTIAL_PLACE), join(root, downloadPlaceOf(listSha256)));
  await flushDirectory(join(root, FETCHED_PLACE));
  await flushDirectory(root);
}

export async function discardDownload(root: string): Promise<void> {
  const { listSha256 } = (await findDownload(root)) ?? {};
  if (listSha256 !== undefined) {
    // An interrupted deletion must not look like a complete download.
    await rename(join(root, downloadPlaceOf(listSha256)), join(root, PARTIAL_PLACE));
    await flushDirectory(join(root, FETCHED_PLACE));
  }
  await rm(join(root, FETCHED_PLACE), { recursive: true, force: true });
}
