/** What the spec of a cluster says of defragmenting it. */
import type { ResolvedSpec } from '../resolved-spec.ts';

/** As the schema says it where the spec does not. */
const FREE_RATIO = 0.3;

export function wantsDefrag({ spec, ownerUid }: Pick<ResolvedSpec, 'spec' | 'ownerUid'>): boolean {
  return ownerUid !== undefined && spec.maintenance?.defrag?.schedule !== undefined;
}

/** The share of a database that has to be free before it is written anew. */
export function freeRatioOf({ spec }: Pick<ResolvedSpec, 'spec'>): number {
  return spec.maintenance?.defrag?.freeRatio ?? FREE_RATIO;
}

/** The same for an etcd that starts; undefined where none does it. An emptyDir would go with the Pod that is replaced. */
export function freeRatioAtStart(resolved: Pick<ResolvedSpec, 'spec' | 'ownerUid'>): number | undefined {
  const isKept = resolved.spec.storage?.medium !== 'Ephemeral';
  return wantsDefrag(resolved) && isKept ? freeRatioOf(resolved) : undefined;
}
