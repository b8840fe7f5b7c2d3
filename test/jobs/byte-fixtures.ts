import { createHash } from 'node:crypto';
import type { ByteStream } from '../../src/runtime/byte-stream.ts';
import { seededBytes } from '../support/test-seed.ts';

/** Yields `bytes` in chunks. The default chunk size does not align with any block size. */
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

/** Returns a fake snapshot with etcd's trailing hash. Half of the data is compressible, like keys and values. */
export function aSnapshot(databaseBytes = 300_000): Buffer {
  const half = Math.floor(databaseBytes / 2);
  const database = Buffer.concat([seededBytes(half), Buffer.alloc(databaseBytes - half, 'key and value ')]);
  return Buffer.concat([database, createHash('sha256').update(database).digest()]);
}

/** Returns a copy of `bytes` with one bit flipped in the byte at offset `at`. */
export function flipped(bytes: Buffer, at: number): Buffer {
  const other = Buffer.from(bytes);
  other.writeUInt8(other.readUInt8(at) ^ 1, at);
  return other;
}
