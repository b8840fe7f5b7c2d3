import { join } from 'node:path';
import { type FetchDataOptions, fetchData } from '../../adapters/transfer/download-data-directory.ts';
import { FETCHED_PLACE } from '../../adapters/volume/find-unmanaged-etcd-data.ts';
import type { RestoreSource } from '../../model/restored-data-location.ts';

/** `volume` is the mount path of the volume. */
type FetchOptions = FetchDataOptions & { readonly volume: string };

export type FetchRestoredResult =
  /** All files match the file list and are flushed to disk. */
  | { readonly kind: 'fetched'; readonly place: string }
  /** The volume has too little free space. Nothing was written. */
  | { readonly kind: 'no-room'; readonly why: string };

/**
 * Downloads the prepared files of a restored cluster to the member's volume.
 * @throws Error if the download fails. The next call starts from the beginning, with the source recorded at that time.
 */
export async function fetchRestored(
  source: RestoreSource,
  { volume, ...options }: FetchOptions,
  signal: AbortSignal,
): Promise<FetchRestoredResult> {
  const why = await fetchData(source, join(volume, FETCHED_PLACE), options, signal);
  return why === undefined ? { kind: 'fetched', place: FETCHED_PLACE } : { kind: 'no-room', why };
}
