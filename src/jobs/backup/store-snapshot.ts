/**
 * Stores one snapshot. The snapshot is verified during the upload and read back. Only then is the manifest written,
 * which makes it a backup.
 */

import type { BackupStoreClient } from '../../adapters/backup-store/backup-store.ts';
import { StoreError, type StoreErrorCode } from '../../adapters/backup-store/store-error.ts';
import { SnapshotRevisionScanner } from '../../adapters/etcd/snapshot-revision.ts';
import { ignoring } from '../../backup-catalog/catalog-errors.ts';
import {
  BACKUP_FORMAT,
  type BackupManifest,
  formatManifest,
  type SnapshotDocuments,
} from '../../backup-catalog/manifest.ts';
import { type ByteStream, observeStream, type StreamDigest, streamOf } from '../../runtime/byte-stream.ts';
import { compressStream } from '../backup-format/compression.ts';
import { cipherOf, encryptStream, type KeyedStore } from '../backup-format/encryption.ts';
import { measureStream, verifySnapshotStream } from '../backup-format/stream-checksums.ts';

/** The manifest fields that are known before the first byte of the snapshot arrives. */
export type SnapshotOrigin = Pick<
  BackupManifest,
  'takenAt' | 'cluster' | 'schedule' | 'continuous' | 'isBase' | 'takeover' | 'purpose' | 'takenBy' | 'etcd'
> & { readonly documents?: SnapshotDocuments };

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
  { documents, ...origin }: SnapshotOrigin,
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

  const text = formatManifest({ ...manifest, ...(documents && { documents }) });
  await storeAndVerify(store, `${name}.json`, streamOf([Buffer.from(text)]), signal);
  return manifest;
}

/** The data that was read back from the store differs from the data that was written. */
class StoredDifferentlyError extends Error {
  readonly code = 'BACKUP_STORED_DIFFERENTLY';
}

/**
 * The errors that a store returns when a request is retried after its first response was lost: the object already
 * exists, or the multipart upload no longer exists.
 */
const LOST_RESPONSE_CODES: readonly StoreErrorCode[] = ['STORE_OBJECT_EXISTS', 'STORE_OBJECT_MISSING'];

/** Stores `bytes` as `name`, and reads the object back to verify it. @throws StoredDifferentlyError, StoreError */
export async function storeAndVerify(
  store: BackupStoreClient,
  name: string,
  bytes: ByteStream,
  signal: AbortSignal,
): Promise<StreamDigest> {
  let sent: StreamDigest | undefined;
  const sending = measureStream(bytes, (facts) => {
    sent = facts;
  });
  try {
    await store.write(name, sending, signal);
  } catch (error) {
    const mayBeStored = error instanceof StoreError && LOST_RESPONSE_CODES.includes(error.code);
    // An object from another writer is left unchanged.
    const found =
      sent &&
      mayBeStored &&
      (await measureObject(store, name, signal).catch(ignoring('STORE_OBJECT_MISSING')));
    if (sent === undefined || !found || !areSame(found, sent)) {
      throw error;
    }
    return sent;
  }

  const readBack = await measureObject(store, name, signal);
  if (sent === undefined || !areSame(readBack, sent)) {
    await store.remove(name, signal);
    throw new StoredDifferentlyError(
      `${store.place}${name} failed verification and was deleted: ${sent?.bytes} bytes with SHA-256 ${sent?.sha256} were written, but ${readBack.bytes} bytes with SHA-256 ${readBack.sha256} were read back`,
    );
  }
  return sent;
}

/**
 * Reads an object back, and returns its size and hash. Otherwise, a faulty upload would go unnoticed until a restore.
 */
async function measureObject(
  store: BackupStoreClient,
  name: string,
  signal: AbortSignal,
): Promise<StreamDigest> {
  const readBack = Promise.withResolvers<StreamDigest>();
  for await (const _ of measureStream(await store.read(name, signal), readBack.resolve)) {
    signal.throwIfAborted();
  }
  return readBack.promise;
}

function areSame(one: StreamDigest, other: StreamDigest): boolean {
  return one.bytes === other.bytes && one.sha256 === other.sha256;
}
