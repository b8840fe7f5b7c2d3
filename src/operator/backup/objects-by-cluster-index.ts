import type { Change } from '../../adapters/controller-runtime/cache/object-store.ts';
import type { Reflector } from '../../adapters/controller-runtime/cache/reflector.ts';
import { createReflector } from '../../adapters/controller-runtime/cache/reflector.ts';
import { splitKey } from '../cluster/observe/kubernetes-object-caches.ts';

export type OfCluster = { readonly namespace: string; readonly cluster: string };

export function clusterKeyOf({ namespace, cluster }: OfCluster): string {
  return `${namespace}/${cluster}`;
}

/** A cache of objects that is indexed by cluster, so that a change in one cluster does not scan the objects of all others. */
export class ClusterIndex<T extends OfCluster> {
  readonly reflector: Reflector<T>;
  readonly #byCluster = new Map<string, Map<string, T>>();

  constructor(
    options: Omit<Parameters<typeof createReflector<T>>[0], 'onChange'>,
    onChange: (change: Change<T>, value: T) => void,
  ) {
    this.reflector = createReflector({
      ...options,
      onChange: (change) => {
        this.#update(change);
        onChange(change, ('now' in change ? change.now : change.old).value);
      },
    });
  }

  /** Returns the object `namespace/name`. */
  get(key: string): T | undefined {
    return this.reflector.get(...splitKey(key))?.value;
  }

  /** Returns the objects of the cluster `namespace/name`. */
  of(cluster: string): readonly T[] {
    return [...(this.#byCluster.get(cluster)?.values() ?? [])];
  }

  #update(change: Change<T>): void {
    if ('old' in change) {
      const cluster = clusterKeyOf(change.old.value);
      const objects = this.#byCluster.get(cluster);
      objects?.delete(change.key);
      if (objects?.size === 0) {
        this.#byCluster.delete(cluster);
      }
    }
    if ('now' in change) {
      const cluster = clusterKeyOf(change.now.value);
      this.#byCluster.set(
        cluster,
        (this.#byCluster.get(cluster) ?? new Map()).set(change.key, change.now.value),
      );
    }
  }
}
