import type { BackupStoreClient, StoredObject } from './backup-store.ts';

/** Converts between object names and bucket keys. A key is the name prefixed with the configured path. */
type PrefixedNames = {
  readonly keyOf: (name: string) => string;
  readonly nameOf: (key: string) => string;
};

export function prefixedNames(path: string): PrefixedNames {
  const trimmed = path.replace(/^\/+|\/+$/g, '');
  const prefix = trimmed === '' ? '' : `${trimmed}/`;
  return { keyOf: (name) => `${prefix}${name}`, nameOf: (key) => key.slice(prefix.length) };
}

/** The keys to list. The server may omit the keys up to and including `start`. */
export type BucketKeyRange = { readonly prefix: string; readonly start: string | undefined };

/** Builds `BackupStore.list` from a function that lists objects under their bucket keys. */
export function bucketLister(
  { keyOf, nameOf }: PrefixedNames,
  listKeys: (range: BucketKeyRange, signal: AbortSignal) => AsyncIterable<StoredObject>,
  errorOf: (error: unknown, prefix: string) => unknown,
): BackupStoreClient['list'] {
  return async function* (prefix, signal, after = '') {
    // Some servers reject a start outside the prefix. Such a start selects either all names or none.
    if (after > prefix && !after.startsWith(prefix)) {
      return;
    }
    const range = { prefix: keyOf(prefix), start: after > prefix ? keyOf(after) : undefined };
    try {
      for await (const object of listKeys(range, signal)) {
        const name = nameOf(object.name);
        // GCS and Azure include the start, and other servers may ignore it.
        if (name > after) {
          yield { ...object, name };
        }
      }
    } catch (error) {
      throw errorOf(error, prefix);
    }
  };
}
