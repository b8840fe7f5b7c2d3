/** Reads settings that have a default from the spec of a cluster. */

import type { ObservedCluster } from '../resources/read/observed-cluster.ts';

/** The size if the spec does not set one. */
export const SIZE_DEFAULT = 3;

/** Returns the size that the spec requests. */
export function desiredSizeOf({ cluster }: Pick<ObservedCluster, 'cluster'>): number {
  return cluster.spec.size ?? SIZE_DEFAULT;
}

export function isEphemeral({ cluster }: ObservedCluster): boolean {
  return cluster.spec.storage?.medium === 'Ephemeral';
}
