/** What the spec of a cluster says of defragmenting it. */
import type { Blueprint } from '../resolved-spec.ts';

/** As the schema says it where the spec does not. */
const FREE_RATIO = 0.3;

export function wantsDefrag({ spec, ownerUid }: Pick<Blueprint, 'spec' | 'ownerUid'>): boolean {
  return ownerUid !== undefined && spec.maintenance?.defrag?.schedule !== undefined;
}

/** The share of a database that has to be free before it is written anew. */
export function freeRatioOf({ spec }: Pick<Blueprint, 'spec'>): number {
  return spec.maintenance?.defrag?.freeRatio ?? FREE_RATIO;
}

/** The same for an etcd that starts; undefined where none does it. An emptyDir would go with the Pod that is replaced. */
export function freeRatioAtStart(blueprint: Pick<Blueprint, 'spec' | 'ownerUid'>): number | undefined {
  const isKept = blueprint.spec.storage?.medium !== 'Ephemeral';
  return wantsDefrag(blueprint) && isKept ? freeRatioOf(blueprint) : undefined;
}
