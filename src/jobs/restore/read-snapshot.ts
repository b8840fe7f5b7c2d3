/** A stored snapshot, unpacked, and held against its manifest to the last byte. */

import type { BackupStore } from '../../adapters/storage/backup-store.ts';
import type { BackupManifest } from '../../catalog/manifest.ts';
import { BackupDamagedError } from '../../catalog/read-manifest.ts';
import { BackupKeyError } from '../../catalog/routes.ts';
import type { ByteStream, StreamFacts } from '../../runtime/byte-stream.ts';
import { errorText } from '../../runtime/error-text.ts';
import { decompressed, isDecompressionError } from '../format/compression.ts';
import { DecryptionError, decrypted } from '../format/encryption.ts';
import type { BackupKey } from '../format/key.ts';
import { keysOf } from '../format/key.ts';
import { measured } from '../format/measured.ts';

/**
 * The snapshot as etcd gave it. Whoever reads it must not use any of it before the end was reached: that is where a
 * difference is told. @throws BackupKeyError, BackupDamagedError, StoreError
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
    const given = keyring === undefined ? 'no key was given' : `the key that was given is ${keyring.id}`;
    throw new BackupKeyError(
      `${stored.name} is encrypted with key ${encryption.keyId}, and ${given}: name the Secret that has that key`,
    );
  }
  const sealed = held(await store.read(stored.name, signal), stored, stored.name);
  const packed = encryption === null || key === undefined ? sealed : decrypted(sealed, key.bytes);
  const plain = compression === 'zstd' ? decompressed(packed) : packed;
  const whole = held(plain, snapshot, `the snapshot in ${stored.name}`);
  return told(whole, stored.name);
}

/** The key is the right one by now, so that bytes which cannot be unpacked have changed. */
async function* told(bytes: ByteStream, name: string): AsyncGenerator<Uint8Array, void, undefined> {
  try {
    yield* bytes;
  } catch (error) {
    throw error instanceof DecryptionError || isDecompressionError(error)
      ? damagedError(`${name} cannot be unpacked (${errorText(error)})`)
      : error;
  }
}

async function* held(
  bytes: ByteStream,
  wanted: StreamFacts,
  what: string,
): AsyncGenerator<Uint8Array, void, undefined> {
  const came = Promise.withResolvers<StreamFacts>();
  yield* measured(bytes, came.resolve);
  const { bytes: count, sha256 } = await came.promise;
  if (count !== wanted.bytes || sha256 !== wanted.sha256) {
    const seen =
      count === wanted.bytes ? 'with other content' : `with ${count} bytes in place of ${wanted.bytes}`;
    throw damagedError(`${what} came ${seen}`);
  }
}

function damagedError(seen: string): BackupDamagedError {
  return new BackupDamagedError(`${seen}: it was damaged after it was stored; restore another backup`);
}
