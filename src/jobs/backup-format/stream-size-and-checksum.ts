import { createHash } from 'node:crypto';
import type { ByteStream, StreamDigest } from '../../runtime/byte-stream.ts';

/** Passes a stream through unchanged, and calls `onEnd` with its size and SHA-256 hash after the last byte. */
export async function* measureStream(
  bytes: ByteStream,
  onEnd: (facts: StreamDigest) => void,
): AsyncGenerator<Uint8Array, void, undefined> {
  const hash = createHash('sha256');
  let count = 0;
  for await (const chunk of bytes) {
    hash.update(chunk);
    count += chunk.length;
    yield chunk;
  }
  onEnd({ bytes: count, sha256: hash.digest('hex') });
}
