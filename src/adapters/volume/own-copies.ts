import { rm } from 'node:fs/promises';
import { join } from 'node:path';
import type { EtcdId } from '../../model/member.ts';
import type { DiscardedCopy } from '../../model/volume.ts';
import { QUARANTINE } from './move-data.ts';
import type { QuarantinedCopy } from './quarantined-copies.ts';

/** Why data was set aside that its cluster can do without. */
const SPARE_NAME = /-(RemovedData|DataUnusable|DataRolledBack|DataTooOld)$/;

/**
 * The spare ones among `copies` of the data of `clusterId`. A volume outlives clusters, so the copy itself has to say
 * whose it is: one of an earlier cluster may be the last there is.
 */
export function ownCopiesIn(
  copies: readonly QuarantinedCopy[],
  clusterId: EtcdId | null,
): readonly QuarantinedCopy[] {
  return copies.filter((copy) => copy.clusterId === clusterId && SPARE_NAME.test(copy.name));
}

/** Deletes the oldest of `own` copies but the newest `keep`, and says how many. */
export async function pruneOwnCopies(
  quarantine: string,
  own: readonly QuarantinedCopy[],
  keep: number,
): Promise<number> {
  const old = own.slice(0, Math.max(0, own.length - keep));
  for (const { name } of old) {
    await rm(join(quarantine, name), { recursive: true });
  }
  return old.length;
}

/** Those that a restore has set aside, by where they lie below the root of the volume. */
export function discardedIn(copies: readonly QuarantinedCopy[]): readonly DiscardedCopy[] {
  return copies.flatMap(({ name, clusterId, memberId, discarded }) =>
    discarded === undefined ? [] : [{ place: `${QUARANTINE}/${name}`, clusterId, memberId, ...discarded }],
  );
}
