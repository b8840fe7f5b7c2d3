/**
 * Encrypts a stream in independently authenticated segments. A backup of any size can be read with little memory, and
 * any modification, reordering or truncation is detected. The format is Tink's AES256-GCM-HKDF streaming encryption
 * with 64 KiB segments, so a backup can be decrypted without quorate:
 *
 *     header (40 bytes):  header length (1 byte), salt (32 bytes), nonce prefix (7 bytes)
 *     each segment:       AES-256-GCM under HKDF-SHA256(key, salt); the nonce is the prefix, the segment number
 *                         (4 bytes, big endian), and one byte that is 1 for the last segment and 0 otherwise
 *
 * The header counts toward the size of the first segment.
 */

import { createCipheriv, createDecipheriv, createHash, hkdfSync, randomBytes } from 'node:crypto';
import type { BackupStoreClient } from '../../adapters/backup-store/backup-store.ts';
import type { BackupManifest } from '../../backup-catalog/manifest.ts';
import type { ByteStream } from '../../runtime/byte-stream.ts';
import { splitStreamIntoParts } from '../../runtime/stream-parts.ts';

/** 1 MiB segments would use 37 MB more memory, and no less CPU time (measured with Node 24). */
const SEGMENT_BYTES = 65_536;
const SALT_BYTES = 32;
const PREFIX_BYTES = 7;
const HEADER_BYTES = 1 + SALT_BYTES + PREFIX_BYTES;
const TAG_BYTES = 16;
const CIPHER = 'aes-256-gcm';

const KEY_BYTES = 32;

/** Decryption failed, because the key is wrong or the data was modified. */
export class DecryptionError extends Error {
  readonly code = 'BACKUP_UNDECIPHERABLE';
}

/** Encrypts a stream. `key` consists of 32 random bytes. */
export async function* encryptStream(
  plain: ByteStream,
  key: Uint8Array,
): AsyncGenerator<Uint8Array, void, undefined> {
  const salt = randomBytes(SALT_BYTES);
  const prefix = randomBytes(PREFIX_BYTES);
  yield Buffer.concat([Buffer.of(HEADER_BYTES), salt, prefix]);
  const segmentKey = segmentKeyOf(key, salt);
  for await (const { bytes, index, isLast } of splitStreamIntoParts(
    plain,
    (at) => sealedBytesOf(at) - TAG_BYTES,
  )) {
    const cipher = createCipheriv(CIPHER, segmentKey, nonceOf(prefix, index, isLast));
    const sealed = cipher.update(bytes);
    cipher.final();
    yield Buffer.concat([sealed, cipher.getAuthTag()]);
  }
}

/** Decrypts a stream from `encryptStream`. @throws DecryptionError as soon as a segment fails authentication */
export async function* decryptStream(
  sealed: ByteStream,
  key: Uint8Array,
): AsyncGenerator<Uint8Array, void, undefined> {
  let header: { readonly prefix: Buffer; readonly segmentKey: Buffer } | undefined;
  const sizeOf = (at: number): number => (at === 0 ? HEADER_BYTES : sealedBytesOf(at - 1));
  for await (const { bytes, index, isLast } of splitStreamIntoParts(sealed, sizeOf)) {
    if (header === undefined) {
      if (bytes.length < HEADER_BYTES || isLast || bytes[0] !== HEADER_BYTES) {
        throw new DecryptionError('it does not start with a valid encryption header');
      }
      const salt = bytes.subarray(1, 1 + SALT_BYTES);
      header = { prefix: Buffer.from(bytes.subarray(1 + SALT_BYTES)), segmentKey: segmentKeyOf(key, salt) };
    } else {
      yield decryptSegment(bytes, header.segmentKey, nonceOf(header.prefix, index - 1, isLast), index - 1);
    }
  }
}

function decryptSegment(bytes: Buffer, key: Buffer, nonce: Buffer, index: number): Buffer {
  if (bytes.length < TAG_BYTES) {
    throw new DecryptionError('it is truncated');
  }
  const decipher = createDecipheriv(CIPHER, key, nonce, { authTagLength: TAG_BYTES });
  decipher.setAuthTag(bytes.subarray(bytes.length - TAG_BYTES));
  const plain = decipher.update(bytes.subarray(0, bytes.length - TAG_BYTES));
  try {
    decipher.final();
  } catch {
    throw new DecryptionError(
      index === 0
        ? 'the encryption key is wrong, or the first bytes of the data were modified'
        : `it was modified or truncated after byte ${index * SEGMENT_BYTES}`,
    );
  }
  return plain;
}

/** Returns the size of an encrypted segment, including its tag. The header takes up part of the first segment. */
function sealedBytesOf(index: number): number {
  return index === 0 ? SEGMENT_BYTES - HEADER_BYTES : SEGMENT_BYTES;
}

function segmentKeyOf(key: Uint8Array, salt: Uint8Array): Buffer {
  return Buffer.from(hkdfSync('sha256', key, salt, Buffer.alloc(0), KEY_BYTES));
}

function nonceOf(prefix: Buffer, index: number, isLast: boolean): Buffer {
  const nonce = Buffer.alloc(PREFIX_BYTES + 5);
  nonce.set(prefix);
  nonce.writeUInt32BE(index, PREFIX_BYTES);
  nonce.writeUInt8(isLast ? 1 : 0, PREFIX_BYTES + 4);
  return nonce;
}

type SingleKey = {
  readonly bytes: Uint8Array;
  /** Identifies the key without revealing it. */
  readonly id: string;
};

/** The key that encrypts new backups, and earlier keys that only decrypt. */
export type BackupKey = SingleKey & { readonly earlier: readonly SingleKey[] };

/** A store, and the key of its objects. Without a key, objects are stored unencrypted. */
export type KeyedStore = { readonly store: BackupStoreClient; readonly key: BackupKey | undefined };

const ID_CHARS = 16;

/** Parses one key per line, with the current key first. A key is 32 bytes in base64. */
export function parseBackupKey(text: string): BackupKey | { readonly invalid: string } {
  const lines = text.trim().split(/\s+/);
  const [current, ...earlier] = lines.flatMap((line) => parseLine(line) ?? []);
  return current === undefined || earlier.length + 1 < lines.length
    ? {
        invalid: `it is not ${KEY_BYTES} bytes in base64; generate a key with: openssl rand -base64 ${KEY_BYTES}`,
      }
    : { ...current, earlier };
}

function parseLine(line: string): SingleKey | undefined {
  const bytes = Buffer.from(line, 'base64');
  return /^[A-Za-z0-9+/_-]+={0,2}$/.test(line) && bytes.length === KEY_BYTES
    ? { bytes, id: createHash('sha256').update(bytes).digest('hex').slice(0, ID_CHARS) }
    : undefined;
}

export function keysOf(key: BackupKey | undefined): readonly SingleKey[] {
  return key === undefined ? [] : [key, ...key.earlier];
}

export function keyIdsOf(key: BackupKey | undefined): readonly string[] {
  return keysOf(key).map(({ id }) => id);
}

export function cipherOf({ id }: BackupKey): BackupManifest['encryption'] {
  return { algorithm: 'AES256-GCM-HKDF-64KB', keyId: id };
}
