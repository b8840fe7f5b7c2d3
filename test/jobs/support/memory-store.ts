import type { BackupStoreClient } from '../../../src/adapters/backup-store/backup-store.ts';
import { StoreError } from '../../../src/adapters/backup-store/store-error.ts';
import { allOf, inChunks } from '../byte-fixtures.ts';

export type MemoryStore = BackupStoreClient & {
  readonly objects: Map<string, { bytes: Buffer; modifiedAtMs: number }>;
};

/** Creates an in-memory store whose modification times come from `nowMs`. */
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
      for (const [name, { bytes, modifiedAtMs }] of [...objects].toSorted(([a], [b]) => (a < b ? -1 : 1))) {
        if (name.startsWith(prefix) && name > after) {
          yield { name, bytes: bytes.length, modifiedAtMs };
        }
      }
    },
    remove: async (name) => void objects.delete(name),
    removeIncompleteWrites: async () => {},
    close: async () => {},
  };
}
