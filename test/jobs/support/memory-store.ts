import type { BackupStoreClient } from '../../../src/adapters/backup-store/backup-store.ts';
import { StoreError } from '../../../src/adapters/backup-store/store-error.ts';
import { allOf, inChunks } from '../byte-fixtures.ts';

export type MemoryStore = BackupStoreClient & {
  readonly objects: Map<string, { bytes: Buffer; modifiedAtMs: number }>;
};

/** The order of SeaweedFS, and of Azure with a hierarchical namespace. */
function slashFirst(a: string, b: string): number {
  return a === b ? 0 : a.replaceAll('/', '\0') < b.replaceAll('/', '\0') ? -1 : 1;
}

/** Creates an in-memory store whose modification times come from `nowMs`. It sorts no more than a store must. */
export function aMemoryStore(nowMs: () => number = Date.now): MemoryStore {
  const objects: MemoryStore['objects'] = new Map();
  return {
    objects,
    place: 'memory://',
    write: async (name, stream) => {
      const bytes = await allOf(stream);
      if (objects.has(name)) {
        throw new StoreError('STORE_OBJECT_EXISTS', `${name} exists`);
      }
      objects.set(name, { bytes, modifiedAtMs: nowMs() });
    },
    read: async (name) => {
      const object = objects.get(name);
      if (object === undefined) {
        throw new StoreError('STORE_OBJECT_MISSING', `${name} is missing`);
      }
      return inChunks(object.bytes);
    },
    list: async function* (prefix, _signal, after = '') {
      for (const [name, { bytes, modifiedAtMs }] of [...objects].toSorted(([a], [b]) => slashFirst(a, b))) {
        if (name.startsWith(prefix) && slashFirst(name, after) > 0) {
          yield { name, bytes: bytes.length, modifiedAtMs };
        }
      }
    },
    listChildren: async function* (directory) {
      const children = [...objects]
        .filter(([name]) => name.startsWith(directory))
        .map(([name, { bytes, modifiedAtMs }]) => {
          const child = name.slice(0, name.indexOf('/', directory.length) + 1 || undefined);
          return [child, { name: child, bytes: bytes.length, modifiedAtMs }] as const;
        });
      yield* [...new Map(children).values()].toReversed();
    },
    remove: async (name) => void objects.delete(name),
    removeIncompleteWrites: async () => {},
    close: async () => {},
  };
}
