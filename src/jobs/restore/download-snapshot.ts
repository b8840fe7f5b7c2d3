/** Downloads a stored snapshot, and writes it to a file. */

import { createWriteStream } from 'node:fs';
import { open } from 'node:fs/promises';
import { pipeline } from 'node:stream/promises';
import type { BackupStoreClient } from '../../adapters/backup-store/backup-store.ts';
import { BackupDamagedError, BackupKeyError } from '../../backup-catalog/catalog-errors.ts';
import type { BackupManifest } from '../../backup-catalog/manifest.ts';
import type { ByteStream, StreamDigest } from '../../runtime/byte-stream.ts';
import { errorText } from '../../runtime/error-text.ts';
import { decompressStream, isDecompressionError } from '../backup-format/compression.ts';
import { type BackupKey, DecryptionError, decryptStream, keysOf } from '../backup-format/encryption.ts';
import { measureStream } from '../backup-format/stream-checksums.ts';

/**
 * Downloads, decrypts and decompresses a snapshot, and verifies every byte against the manifest. Do not use any of the
 * data before the stream has ended, because a mismatch is reported only at the end.
 * @throws BackupKeyError, BackupDamagedError, StoreError
 */
export async function readSnapshot(
  store: BackupStoreClient,
  manifest: BackupManifest,
  keyring: BackupKey | undefined,
  signal: AbortSignal,
): Promise<ByteStream> {
  const { stored, snapshot, compression, encryption } = manifest;
  const key = keysOf(keyring).find(({ id }) => id === encryption?.keyId);
  if (encryption !== null && key === undefined) {
    const provided = keyring === undefined ? 'no key was provided' : `the provided key is ${keyring.id}`;
    throw new BackupKeyError(
      `${stored.name} is encrypted with key ${encryption.keyId}, but ${provided}; specify the Secret that contains the required key`,
    );
  }
  const sealed = verifyStream(await store.read(stored.name, signal), stored, stored.name);
  const packed = encryption === null || key === undefined ? sealed : decryptStream(sealed, key.bytes);
  const plain = compression === 'zstd' ? decompressStream(packed) : packed;
  const isVerified = plain === sealed && snapshot.sha256 === stored.sha256;
  const verified = isVerified ? plain : verifyStream(plain, snapshot, `the snapshot in ${stored.name}`);
  return mapDamageErrors(verified, stored.name);
}

/** Reports decryption and decompression errors as damage. The key ID already matched, so the data must have changed. */
async function* mapDamageErrors(
  bytes: ByteStream,
  name: string,
): AsyncGenerator<Uint8Array, void, undefined> {
  try {
    yield* bytes;
  } catch (error) {
    throw error instanceof DecryptionError || isDecompressionError(error)
      ? damagedError(`${name} cannot be decrypted or decompressed (${errorText(error)})`)
      : error;
  }
}

async function* verifyStream(
  bytes: ByteStream,
  expected: StreamDigest,
  what: string,
): AsyncGenerator<Uint8Array, void, undefined> {
  const actual = Promise.withResolvers<StreamDigest>();
  yield* measureStream(bytes, actual.resolve);
  const { bytes: count, sha256 } = await actual.promise;
  if (count !== expected.bytes || sha256 !== expected.sha256) {
    const problem =
      count === expected.bytes
        ? 'does not match its SHA-256 checksum'
        : `has ${count} bytes instead of ${expected.bytes}`;
    throw damagedError(`${what} ${problem}`);
  }
}

function damagedError(problem: string): BackupDamagedError {
  return new BackupDamagedError(
    `${problem}: the backup was damaged after it was stored; restore another backup`,
  );
}

/** The download continues while this much data waits to be written. */
const WRITE_BEHIND_BYTES = 4 * 1024 ** 2;
const FLUSH_BYTES = 32 * 1024 ** 2;

/**
 * Writes a download to a file, and flushes the file in the background. etcdutl syncs a database before it hashes it, so
 * the disk would otherwise be idle during the download, and delay the hash.
 */
export async function writeDownload(bytes: ByteStream, path: string, signal: AbortSignal): Promise<void> {
  let flushing = Promise.resolve();
  async function* withFlushes(): ByteStream {
    let unflushedBytes = 0;
    for await (const chunk of bytes) {
      yield chunk;
      unflushedBytes += chunk.length;
      if (unflushedBytes >= FLUSH_BYTES) {
        unflushedBytes = 0;
        await flushing;
        flushing = flush(path);
        // The next `await flushing` reports a failure.
        flushing.catch(() => undefined);
      }
    }
    await flushing;
  }
  // Nothing is awaited before this call, because an error of a response that has no reader would be unhandled.
  await pipeline(withFlushes(), createWriteStream(path, { highWaterMark: WRITE_BEHIND_BYTES }), { signal });
}

async function flush(path: string): Promise<void> {
  await using file = await open(path, 'r+');
  await file.datasync();
}
