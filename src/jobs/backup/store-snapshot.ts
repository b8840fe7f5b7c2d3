/** One snapshot into a store: checked on its way, read back, and only then called a backup by its manifest. */

import type { BackupStore } from '../../adapters/storage/backup-store.ts';
import { BACKUP_FORMAT, type BackupManifest, formatManifest } from '../../catalog/manifest.ts';
import type { ByteStream, StreamFacts } from '../../runtime/byte-stream.ts';
import { compressed } from '../format/compression.ts';
import { encrypted } from '../format/encryption.ts';
import { type BackupKey, cipherOf } from '../format/key.ts';
import { measured } from '../format/measured.ts';
import { wholeSnapshot } from '../format/whole-snapshot.ts';
import { storeWhole } from './store-whole.ts';

/** What is known of a snapshot before its first byte has come. */
export type SnapshotOrigin = Pick<BackupManifest, 'takenAt' | 'cluster' | 'schedule' | 'continuous' | 'etcd'>;

export type StoreSnapshotDeps = {
  readonly store: BackupStore;
  /** Undefined: it is stored as it can be read by anybody. */
  readonly key: BackupKey | undefined;
  readonly compression: BackupManifest['compression'];
  /** Hears how many bytes of the snapshot have gone by. */
  readonly onProgress: (bytes: number) => void;
};

/** Stores `snapshot` as `name` with an ending that says how it is packed, and its manifest beside it. */
export async function storeSnapshot(
  deps: StoreSnapshotDeps,
  name: string,
  snapshot: ByteStream,
  origin: SnapshotOrigin,
  signal: AbortSignal,
): Promise<BackupManifest> {
  const { store, key, compression, onProgress } = deps;
  const file = `${name}.db${compression === 'zstd' ? '.zst' : ''}${key === undefined ? '' : '.enc'}`;
  const plain = Promise.withResolvers<StreamFacts>();
  const checked = measured(wholeSnapshot(counted(snapshot, onProgress)), plain.resolve);
  const packed = compression === 'zstd' ? compressed(checked) : checked;
  const sealed = key === undefined ? packed : encrypted(packed, key.bytes);
  const stored = await storeWhole(store, file, sealed, signal);
  const manifest: BackupManifest = {
    format: BACKUP_FORMAT,
    ...origin,
    snapshot: await plain.promise,
    stored: { name: file, ...stored },
    compression,
    encryption: key === undefined ? null : cipherOf(key),
  };
  await storeWhole(store, `${name}.json`, oneChunk(formatManifest(manifest)), signal);
  return manifest;
}

async function* counted(
  bytes: ByteStream,
  onProgress: (bytes: number) => void,
): AsyncGenerator<Uint8Array, void, undefined> {
  let count = 0;
  for await (const chunk of bytes) {
    count += chunk.length;
    onProgress(count);
    yield chunk;
  }
}

async function* oneChunk(text: string): AsyncGenerator<Uint8Array, void, undefined> {
  yield Buffer.from(text);
}
