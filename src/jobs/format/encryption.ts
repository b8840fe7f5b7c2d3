/**
 * Encryption of a stream in segments, each sealed by itself: a backup of any size is read with little memory, and no
 * byte of it can be changed, moved or cut off unseen. The format is the streaming encryption AES256-GCM-HKDF of Tink
 * with segments of 64 KiB, so that a backup can be opened without this program:
 *
 *     40 bytes ahead:  their number, 32 bytes of salt, 7 bytes that every nonce begins with
 *     each segment:    AES-256-GCM under HKDF-SHA256(key, salt); the nonce goes on with the segment's number
 *                      in 4 bytes, big endian, and 1 for the last one, 0 for all others
 *
 * The bytes ahead count as part of the first segment.
 */
import { createCipheriv, createDecipheriv, hkdfSync, randomBytes } from 'node:crypto';
import type { ByteStream } from '../../runtime/byte-stream.ts';
import { piecesOf } from '../../runtime/pieces.ts';

/** 1 MiB would cost 37 MB of memory more, and no less processor time (measured with Node 24). */
const SEGMENT_BYTES = 65_536;
const SALT_BYTES = 32;
const PREFIX_BYTES = 7;
const AHEAD_BYTES = 1 + SALT_BYTES + PREFIX_BYTES;
const TAG_BYTES = 16;
const CIPHER = 'aes-256-gcm';

export const KEY_BYTES = 32;

/** What was read is not what was encrypted with this key: another key, or other bytes. */
export class DecryptionError extends Error {
  readonly code = 'BACKUP_UNDECIPHERABLE';
}

/** The same bytes, encrypted. `key` has 32 random bytes. */
export async function* encrypted(
  plain: ByteStream,
  key: Uint8Array,
): AsyncGenerator<Uint8Array, void, undefined> {
  const salt = randomBytes(SALT_BYTES);
  const prefix = randomBytes(PREFIX_BYTES);
  yield Buffer.concat([Buffer.of(AHEAD_BYTES), salt, prefix]);
  const segmentKey = segmentKeyOf(key, salt);
  for await (const { bytes, index, isLast } of piecesOf(plain, (at) => sealedBytesOf(at) - TAG_BYTES)) {
    const cipher = createCipheriv(CIPHER, segmentKey, nonceOf(prefix, index, isLast));
    const sealed = cipher.update(bytes);
    cipher.final();
    yield Buffer.concat([sealed, cipher.getAuthTag()]);
  }
}

/** What `encrypted` was given. @throws DecryptionError as soon as a segment is not what it was */
export async function* decrypted(
  sealed: ByteStream,
  key: Uint8Array,
): AsyncGenerator<Uint8Array, void, undefined> {
  let opened: { readonly prefix: Buffer; readonly segmentKey: Buffer } | undefined;
  const sizeOf = (at: number): number => (at === 0 ? AHEAD_BYTES : sealedBytesOf(at - 1));
  for await (const { bytes, index, isLast } of piecesOf(sealed, sizeOf)) {
    if (opened === undefined) {
      if (bytes.length < AHEAD_BYTES || isLast || bytes[0] !== AHEAD_BYTES) {
        throw new DecryptionError('it does not begin like an encrypted backup');
      }
      const salt = bytes.subarray(1, 1 + SALT_BYTES);
      opened = { prefix: Buffer.from(bytes.subarray(1 + SALT_BYTES)), segmentKey: segmentKeyOf(key, salt) };
    } else {
      yield openSegment(bytes, opened.segmentKey, nonceOf(opened.prefix, index - 1, isLast), index - 1);
    }
  }
}

function openSegment(bytes: Buffer, key: Buffer, nonce: Buffer, index: number): Buffer {
  if (bytes.length < TAG_BYTES) {
    throw new DecryptionError('it ends too soon');
  }
  const decipher = createDecipheriv(CIPHER, key, nonce, { authTagLength: TAG_BYTES });
  decipher.setAuthTag(bytes.subarray(bytes.length - TAG_BYTES));
  const plain = decipher.update(bytes.subarray(0, bytes.length - TAG_BYTES));
  try {
    decipher.final();
  } catch {
    throw new DecryptionError(
      index === 0
        ? 'this is not the key that it was encrypted with, or its first bytes have changed'
        : `it has changed or was cut off behind byte ${index * SEGMENT_BYTES}`,
    );
  }
  return plain;
}

/** With the tag; the bytes ahead fill the first segment up. */
function sealedBytesOf(index: number): number {
  return index === 0 ? SEGMENT_BYTES - AHEAD_BYTES : SEGMENT_BYTES;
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
