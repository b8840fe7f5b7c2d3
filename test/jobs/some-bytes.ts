import { createHash } from 'node:crypto';
import type { ByteStream } from '../../src/runtime/byte-stream.ts';
import { seededBytes } from '../support/test-seed.ts';

/** `bytes` in chunks of a size that divides nothing. */
export async function* inChunks(
  bytes: Uint8Array,
  chunkBytes = 7_001,
): AsyncGenerator<Uint8Array, void, undefined> {
  for (let at = 0; at < bytes.length; at += chunkBytes) {
    yield bytes.subarray(at, at + chunkBytes);
  }
}

export async function allOf(stream: ByteStream): Promise<Buffer> {
  const chunks: Buffer[] = [];
  for await (const chunk of stream) {
    chunks.push(Buffer.from(chunk));
  }
  return Buffer.concat(chunks);
}

/** Half of it compresses, as keys and values do; with the hash behind it that etcd sends. */
export function aSnapshot(databaseBytes = 300_000): Buffer {
  const half = Math.floor(databaseBytes / 2);
  const database = Buffer.concat([seededBytes(half), Buffer.alloc(databaseBytes - half, 'key and value ')]);
  return Buffer.concat([database, createHash('sha256').update(database).digest()]);
}

/** `bytes` with one bit of the byte at `at` turned round. */
export function flipped(bytes: Buffer, at: number): Buffer {
  const other = Buffer.from(bytes);
  other.writeUInt8(other.readUInt8(at) ^ 1, at);
  return other;
}
