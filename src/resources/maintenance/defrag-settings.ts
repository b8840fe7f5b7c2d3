/** Reads the defragmentation settings from the spec of a cluster. */
import type { ResolvedSpec } from '../resolved-spec.ts';

/** The schema default of `maintenance.defrag.freeRatio`. */
export const FREE_RATIO_DEFAULT = 0.3;

export function isDefragScheduled({ spec, ownerUid }: Pick<ResolvedSpec, 'spec' | 'ownerUid'>): boolean {
  return ownerUid !== undefined && spec.maintenance?.defrag?.schedule !== undefined;
}

/** Returns the fraction of a database that must be unused before it is defragmented. */
export function freeRatioOf({ spec }: Pick<ResolvedSpec, 'spec'>): number {
  return spec.maintenance?.defrag?.freeRatio ?? FREE_RATIO_DEFAULT;
}

/**
 * Returns the free ratio for defragmentation at member startup, or undefined if that is disabled. It is disabled for
 * Ephemeral storage, because replacing the Pod would delete the emptyDir.
 */
export function freeRatioAtStart(resolved: Pick<ResolvedSpec, 'spec' | 'ownerUid'>): number | undefined {
  const isPersistent = resolved.spec.storage?.medium !== 'Ephemeral';
  return isDefragScheduled(resolved) && isPersistent ? freeRatioOf(resolved) : undefined;
}
