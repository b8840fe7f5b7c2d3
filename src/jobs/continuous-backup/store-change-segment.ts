import type { BackupStore } from '../../adapters/backup-store/backup-store.ts';
import type { Segment } from '../../backup-catalog/segment-names.ts';
import type { EtcdId } from '../../model/member.ts';
import { streamOf } from '../../runtime/byte-stream.ts';
import { errorCode } from '../../runtime/error-text.ts';
import { storeAndVerify } from '../backup/store-and-verify.ts';
import { encodeHeader } from '../backup-format/change-segment-codec.ts';
import { compressStream } from '../backup-format/compression.ts';
import { encryptStream } from '../backup-format/encryption.ts';
import type { BackupKey } from '../backup-format/encryption-keys.ts';
import { readChanges } from './read-stored-changes.ts';

/**
 * Stores encoded changes, and reads them back to verify them. Segments are always compressed, which adds a checksum.
 */
export async function writeSegment(
  deps: { readonly store: BackupStore; readonly key: BackupKey | undefined },
  segment: Segment,
  clusterId: EtcdId,
  changes: readonly Uint8Array[],
  signal: AbortSignal,
): Promise<void> {
  const { store, key } = deps;
  const packed = compressStream(streamOf([encodeHeader(clusterId), ...changes]));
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
