/**
 * Stores one snapshot. The snapshot is verified during the upload and read back. Only then is the manifest written,
 * which makes it a backup.
 */

import { SnapshotRevisionScanner } from '../../adapters/etcd/snapshot-revision.ts';
import { BACKUP_FORMAT, type BackupManifest, formatManifest } from '../../backup-catalog/manifest.ts';
import type { ByteStream, StreamDigest } from '../../runtime/byte-stream.ts';
import { observeStream, streamOf } from '../../runtime/byte-stream.ts';
import { compressStream } from '../backup-format/compression.ts';
import { encryptStream } from '../backup-format/encryption.ts';
import type { KeyedStore } from '../backup-format/encryption-keys.ts';
import { cipherOf } from '../backup-format/encryption-keys.ts';
import { verifySnapshotStream } from '../backup-format/verify-snapshot.ts';
import { storeAndVerify } from './store-and-verify.ts';

/** The manifest fields that are known before the first byte of the snapshot arrives. */
export type SnapshotOrigin = Pick<
  BackupManifest,
  'takenAt' | 'cluster' | 'schedule' | 'continuous' | 'purpose' | 'takenBy' | 'etcd'
>;

export type StoreSnapshotDeps = KeyedStore & {
  readonly compression: BackupManifest['compression'];
  /** Called with the number of snapshot bytes that have been read so far. */
  readonly onProgress?: (bytes: number) => void;
};

/**
 * Stores `snapshot` as `name` plus extensions for its compression and encryption, and then stores its manifest. `hash`
 * replaces that of `origin`, so that it can be confirmed during the upload.
 */
export async function storeSnapshot(
  deps: StoreSnapshotDeps,
  name: string,
  snapshot: ByteStream,
  origin: SnapshotOrigin,
  signal: AbortSignal,
  hash = Promise.resolve(origin.etcd.hash),
): Promise<BackupManifest> {
  const { store, key, compression, onProgress } = deps;
  const file = `${name}.db${compression === 'zstd' ? '.zst' : ''}${key === undefined ? '' : '.enc'}`;
  const plain = Promise.withResolvers<StreamDigest>();
  const scanner = new SnapshotRevisionScanner();
  let count = 0;
  const observed = observeStream(snapshot, (chunk) => {
    scanner.push(chunk);
    count += chunk.length;
    onProgress?.(count);
  });
  const checked = verifySnapshotStream(observed, plain.resolve);
  const packed = compression === 'zstd' ? compressStream(checked) : checked;
  const sealed = key === undefined ? packed : encryptStream(packed, key.bytes);
  const stored = await storeAndVerify(store, file, sealed, signal);
  const manifest: BackupManifest = {
    format: BACKUP_FORMAT,
    ...origin,
    // After a compaction, the database can lack its last revision.
    etcd: {
      ...origin.etcd,
      revision: Math.max(origin.etcd.revision, Number(scanner.revision ?? 0)),
      hash: await hash,
    },
    snapshot: await plain.promise,
    stored: { name: file, ...stored },
    compression,
    encryption: key === undefined ? null : cipherOf(key),
  };
  await storeAndVerify(store, `${name}.json`, streamOf([Buffer.from(formatManifest(manifest))]), signal);
  return manifest;
}
