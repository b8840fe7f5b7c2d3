import { createHash } from 'node:crypto';
import type { ByteStream } from '../../runtime/byte-stream.ts';

/** etcd sends the SHA-256 of the database behind it; `etcdutl snapshot restore` wants it there, too. */
const HASH_BYTES = 32;

/** The snapshot is not what its member sent: it was cut off, or changed on its way. */
class SnapshotDamagedError extends Error {
  readonly code = 'SNAPSHOT_DAMAGED';
}

/** The same bytes, as long as they are a whole snapshot of etcd. @throws SnapshotDamagedError at the end, if not */
export async function* wholeSnapshot(bytes: ByteStream): AsyncGenerator<Uint8Array, void, undefined> {
  const hash = createHash('sha256');
  // The last bytes that went by, which are hashed once it is known that they are not the hash itself.
  let held = Buffer.alloc(0);
  let count = 0;
  for await (const chunk of bytes) {
    const known = Math.max(0, held.length + chunk.length - HASH_BYTES);
    hash.update(held.subarray(0, known));
    hash.update(chunk.subarray(0, Math.max(0, known - held.length)));
    held = Buffer.concat([held.subarray(known), chunk.subarray(Math.max(0, known - held.length))]);
    count += chunk.length;
    yield chunk;
  }
  if (count <= HASH_BYTES || !hash.digest().equals(held)) {
    throw new SnapshotDamagedError(
      `the ${count} bytes that came do not end with their own SHA-256: the snapshot was cut off, or changed on its way`,
    );
  }
}
