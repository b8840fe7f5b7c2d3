import type { LiveObject } from '../../kube/kubernetes-models.ts';

/** The last seen version of an object, reduced to the fields that its consumer needs. */
export type CachedObject<T> = {
  /** `namespace/name`, or only the name for cluster-scoped objects. */
  readonly key: string;
  readonly uid: string;
  readonly resourceVersion: string;
  readonly value: T;
};

/** A change to an object. An object that was deleted and re-created is reported as `removed` and then `added`. */
export type CacheChange<T> =
  | { readonly kind: 'added'; readonly key: string; readonly now: CachedObject<T> }
  | {
      readonly kind: 'changed';
      readonly key: string;
      readonly now: CachedObject<T>;
      readonly old: CachedObject<T>;
    }
  | { readonly kind: 'removed'; readonly key: string; readonly old: CachedObject<T> };

/** Returns the key of an object in stores and queues. */
export function keyOf(namespace: string | undefined, name: string): string {
  return namespace === undefined ? name : `${namespace}/${name}`;
}

/** Stores objects by key. Each write returns the changes that it caused. Writing a known version causes none. */
export class ObjectStore<T> {
  readonly #transform: (object: LiveObject) => T;
  readonly #objects = new Map<string, CachedObject<T>>();

  /** `transform` reduces an object to the fields that are worth caching. */
  constructor(transform: (object: LiveObject) => T) {
    this.#transform = transform;
  }

  get(key: string): CachedObject<T> | undefined {
    return this.#objects.get(key);
  }

  values(): Iterable<CachedObject<T>> {
    return this.#objects.values();
  }

  get size(): number {
    return this.#objects.size;
  }

  /** Adds or updates the object. */
  put(object: LiveObject): readonly CacheChange<T>[] {
    const key = keyOfObject(object);
    const { uid, resourceVersion } = object.metadata;
    const old = this.#objects.get(key);
    if (old?.uid === uid && old.resourceVersion === resourceVersion) {
      return [];
    }
    const now: CachedObject<T> = { key, uid, resourceVersion, value: this.#transform(object) };
    this.#objects.set(key, now);
    if (old === undefined) {
      return [{ kind: 'added', key, now }];
    }
    return old.uid === uid
      ? [{ kind: 'changed', key, now, old }]
      : [
          { kind: 'removed', key, old },
          { kind: 'added', key, now },
        ];
  }

  /** Removes the object with this UID. Another object with the same name is not removed. */
  drop(object: LiveObject): readonly CacheChange<T>[] {
    const key = keyOfObject(object);
    const old = this.#objects.get(key);
    return old?.uid === object.metadata.uid ? this.#remove(old) : [];
  }

  /** Removes every object whose key is not in `keys`. */
  dropAllBut(keys: ReadonlySet<string>): readonly CacheChange<T>[] {
    const gone = [...this.#objects.values()].filter(({ key }) => !keys.has(key));
    return gone.flatMap((old) => this.#remove(old));
  }

  #remove(old: CachedObject<T>): readonly CacheChange<T>[] {
    this.#objects.delete(old.key);
    return [{ kind: 'removed', key: old.key, old }];
  }
}

export function keyOfObject(object: LiveObject): string {
  return keyOf(object.metadata.namespace, object.metadata.name);
}
