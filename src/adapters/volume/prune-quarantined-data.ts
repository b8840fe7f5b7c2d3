import { rm } from 'node:fs/promises';
import { join } from 'node:path';
import type { EtcdId } from '../../model/member.ts';
import type { DiscardedCopy } from '../../model/member-volume-state.ts';
import type { QuarantinedCopy } from './list-quarantined-data.ts';
import { QUARANTINE } from './move-data-directory.ts';

/** Matches the quarantine reasons for data that its cluster no longer needs. */
const PRUNABLE_NAME = /-(RemovedData|DataUnusable|DataRolledBack|DataTooOld)$/;

/**
 * Returns the `copies` of `clusterId` that are safe to delete. Each copy's own cluster ID is checked, because a volume
 * can outlive a cluster, and a copy from an earlier cluster may be the last one.
 */
export function findPrunableCopies(
  copies: readonly QuarantinedCopy[],
  clusterId: EtcdId | null,
): readonly QuarantinedCopy[] {
  return copies.filter((copy) => copy.clusterId === clusterId && PRUNABLE_NAME.test(copy.name));
}

/** Deletes all `own` copies except the newest `keep`, and returns the number deleted. */
export async function pruneOldCopies(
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

/** Returns the copies that a restore quarantined, with their paths relative to the volume root. */
export function findDiscardedCopies(copies: readonly QuarantinedCopy[]): readonly DiscardedCopy[] {
  return copies.flatMap(({ name, clusterId, memberId, discarded }) =>
    discarded === undefined ? [] : [{ place: `${QUARANTINE}/${name}`, clusterId, memberId, ...discarded }],
  );
}
