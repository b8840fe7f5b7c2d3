/** Measures and verifies streams while they pass through. */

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

/** etcd appends the SHA-256 of the database to a snapshot, and `etcdutl snapshot restore` expects the hash there. */
const HASH_BYTES = 32;

/** The snapshot differs from what the member sent: it was truncated or modified in transit. */
class SnapshotDamagedError extends Error {
  readonly code = 'SNAPSHOT_DAMAGED';
}

/**
 * Passes a stream through unchanged, and verifies that it is a complete etcd snapshot. Then calls `onEnd` with the size
 * and hash of the entire stream.
 * @throws SnapshotDamagedError at the end of the stream
 */
export async function* verifySnapshotStream(
  bytes: ByteStream,
  onEnd?: (digest: StreamDigest) => void,
): AsyncGenerator<Uint8Array, void, undefined> {
  const hash = createHash('sha256');
  // The most recent bytes are held back from the hash, because they might be the trailing hash itself.
  let tail = Buffer.alloc(0);
  let count = 0;
  for await (const chunk of bytes) {
    const hashable = Math.max(0, tail.length + chunk.length - HASH_BYTES);
    hash.update(tail.subarray(0, hashable));
    hash.update(chunk.subarray(0, Math.max(0, hashable - tail.length)));
    tail = Buffer.concat([tail.subarray(hashable), chunk.subarray(Math.max(0, hashable - tail.length))]);
    count += chunk.length;
    yield chunk;
  }
  if (count <= HASH_BYTES || !hash.copy().digest().equals(tail)) {
    throw new SnapshotDamagedError(
      `the snapshot was truncated or modified in transit: the ${count} bytes received do not end with their SHA-256 checksum`,
    );
  }
  onEnd?.({ bytes: count, sha256: hash.update(tail).digest('hex') });
}
