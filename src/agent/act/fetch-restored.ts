import { join } from 'node:path';
import { type FetchDataOptions, fetchData } from '../../adapters/transfer/fetch-data.ts';
import { FETCHED_PLACE } from '../../adapters/volume/plain-data.ts';
import type { RestoreSource } from '../../model/restore-source.ts';

/** `volume` is where it is mounted. */
type FetchOptions = FetchDataOptions & { readonly volume: string };

export type Fetched =
  /** All files are there as the list has them, and on the disk. */
  | { readonly kind: 'fetched'; readonly place: string }
  /** Nothing was written. */
  | { readonly kind: 'no-room'; readonly why: string };

/**
 * Brings the finished files of a restored cluster onto the member's volume.
 * @throws Error where they cannot be had; the next call begins anew, with whatever is noted then
 */
export async function fetchRestored(
  source: RestoreSource,
  { volume, ...options }: FetchOptions,
  signal: AbortSignal,
): Promise<Fetched> {
  const why = await fetchData(source, join(volume, FETCHED_PLACE), options, signal);
  return why === undefined ? { kind: 'fetched', place: FETCHED_PLACE } : { kind: 'no-room', why };
}
