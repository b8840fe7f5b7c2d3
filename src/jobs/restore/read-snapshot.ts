/** Downloads, decrypts and decompresses a stored snapshot, and verifies every byte against the manifest. */

import type { BackupStore } from '../../adapters/backup-store/backup-store.ts';
import { BackupDamagedError, BackupKeyError } from '../../backup-catalog/catalog-errors.ts';
import type { BackupManifest } from '../../backup-catalog/manifest.ts';
import type { ByteStream, StreamDigest } from '../../runtime/byte-stream.ts';
import { errorText } from '../../runtime/error-text.ts';
import { decompressStream, isDecompressionError } from '../backup-format/compression.ts';
import { DecryptionError, decryptStream } from '../backup-format/encryption.ts';
import type { BackupKey } from '../backup-format/encryption-keys.ts';
import { keysOf } from '../backup-format/encryption-keys.ts';
import { measureStream } from '../backup-format/stream-size-and-checksum.ts';

/**
 * Returns the snapshot as etcd sent it. Do not use any of the data before the stream has ended, because a mismatch is
 * reported only at the end.
 * @throws BackupKeyError, BackupDamagedError, StoreError
 */
export async function readSnapshot(
  store: BackupStore,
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
