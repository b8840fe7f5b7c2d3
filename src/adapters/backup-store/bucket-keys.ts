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
export type BucketKeyRange = {
  readonly prefix: string;
  readonly start?: string | undefined;
  /** If set, each subdirectory is listed as one entry. */
  readonly delimiter?: '/';
};

export function directoryEntry(name: string): StoredObject {
  return { name, bytes: 0, modifiedAtMs: 0 };
}

/** Builds the listings of a store from a function that lists objects under their bucket keys. */
export function bucketListers(
  { keyOf, nameOf }: PrefixedNames,
  listKeys: (range: BucketKeyRange, signal: AbortSignal) => AsyncIterable<StoredObject>,
  errorOf: (error: unknown, prefix: string) => unknown,
): Pick<BackupStoreClient, 'list' | 'listChildren'> {
  async function* listAfter(range: BucketKeyRange, after: string, signal: AbortSignal) {
    try {
      for await (const object of listKeys(range, signal)) {
        const name = nameOf(object.name);
        if (name > after) {
          yield { ...object, name };
        }
      }
    } catch (error) {
      throw errorOf(error, nameOf(range.prefix));
    }
  }

  return {
    list: async function* (prefix, signal, after = '') {
      // Some servers reject a start outside the prefix. Such a start selects either all names or none.
      if (after <= prefix || after.startsWith(prefix)) {
        // GCS and Azure include the start, and other servers may ignore it.
        const start = after > prefix ? keyOf(after) : undefined;
        yield* listAfter({ prefix: keyOf(prefix), start }, after, signal);
      }
    },
    // Some tools store an empty object with the name of the directory, which is not a child.
    listChildren: (directory, signal) =>
      listAfter({ prefix: keyOf(directory), delimiter: '/' }, directory, signal),
  };
}
