import type { Segment } from '../../backup-catalog/segment-names.ts';
import type { EtcdId } from '../../model/member.ts';
import type { ByteStream } from '../../runtime/byte-stream.ts';
import { errorCode } from '../../runtime/error-text.ts';
import { storeAndVerify } from '../backup/store-and-verify.ts';
import { encodeHeader } from '../backup-format/change-segment-codec.ts';
import { compressStream } from '../backup-format/compression.ts';
import { encryptStream } from '../backup-format/encryption.ts';
import type { KeyedStore } from '../backup-format/encryption-keys.ts';
import { readChanges } from './read-stored-changes.ts';

/**
 * Stores encoded changes, and reads them back to verify them. Segments are always compressed, which adds a checksum.
 */
export async function writeSegment(
  deps: KeyedStore,
  segment: Segment,
  clusterId: EtcdId,
  changes: Iterable<Uint8Array>,
  signal: AbortSignal,
): Promise<void> {
  const { store, key } = deps;
  const packed = compressStream(inLargeChunks(encodeHeader(clusterId), changes));
  try {
    await storeAndVerify(
      store,
      segment.name,
      key === undefined ? packed : encryptStream(packed, key.bytes),
      signal,
    );
  } catch (error) {
    if (errorCode(error) !== 'STORE_OBJECT_EXISTS') {
      throw error;
    }
    // An earlier attempt stored these changes with a different salt. Accept that object only if it is readable.
    for await (const _ of readChanges(deps, clusterId, [segment], segment.first - 1n, signal)) {
      signal.throwIfAborted();
    }
  }
}

/** Each chunk costs a round trip to the thread pool, which takes longer than compressing a small change. */
const CHUNK_BYTES = 64 * 1024;

async function* inLargeChunks(header: Uint8Array, changes: Iterable<Uint8Array>): ByteStream {
  let [pieces, bytes] = [[header], 0];
  for (const change of changes) {
    pieces.push(change);
    bytes += change.length;
    if (bytes >= CHUNK_BYTES) {
      yield Buffer.concat(pieces);
      [pieces, bytes] = [[], 0];
    }
  }
  yield Buffer.concat(pieces);
}
