import type { BackupStore } from '../../adapters/backup-store/backup-store.ts';
import { StoreError, type StoreErrorCode } from '../../adapters/backup-store/store-error.ts';
import { ignoring } from '../../backup-catalog/catalog-errors.ts';
import type { ByteStream, StreamDigest } from '../../runtime/byte-stream.ts';
import { measureStream } from '../backup-format/stream-size-and-checksum.ts';

/** The data that was read back from the store differs from the data that was written. */
class StoredDifferentlyError extends Error {
  readonly code = 'BACKUP_STORED_DIFFERENTLY';
}

/**
 * The errors that a store returns when a request is retried after its first response was lost: the object already
 * exists, or the multipart upload no longer exists.
 */
const LOST_RESPONSE_CODES: readonly StoreErrorCode[] = ['STORE_OBJECT_EXISTS', 'STORE_OBJECT_MISSING'];

/** Stores `bytes` as `name`, and reads the object back to verify it. @throws StoredDifferentlyError, StoreError */
export async function storeAndVerify(
  store: BackupStore,
  name: string,
  bytes: ByteStream,
  signal: AbortSignal,
): Promise<StreamDigest> {
  let sent: StreamDigest | undefined;
  const sending = measureStream(bytes, (facts) => {
    sent = facts;
  });
  try {
    await store.write(name, sending, signal);
  } catch (error) {
    const mayBeStored = error instanceof StoreError && LOST_RESPONSE_CODES.includes(error.code);
    // An object from another writer is left unchanged.
    const found =
      sent &&
      mayBeStored &&
      (await measureObject(store, name, signal).catch(ignoring('STORE_OBJECT_MISSING')));
    if (sent === undefined || !found || !areSame(found, sent)) {
      throw error;
    }
    return sent;
  }
  const readBack = await measureObject(store, name, signal);
  if (sent === undefined || !areSame(readBack, sent)) {
    await store.remove(name, signal);
    throw new StoredDifferentlyError(
      `${store.place}${name} failed verification and was deleted: ${sent?.bytes} bytes with SHA-256 ${sent?.sha256} were written, but ${readBack.bytes} bytes with SHA-256 ${readBack.sha256} were read back`,
    );
  }
  return sent;
}

/**
 * Reads an object back, and returns its size and hash. Otherwise, a faulty upload would go unnoticed until a restore.
 */
async function measureObject(store: BackupStore, name: string, signal: AbortSignal): Promise<StreamDigest> {
  const readBack = Promise.withResolvers<StreamDigest>();
  for await (const _ of measureStream(await store.read(name, signal), readBack.resolve)) {
    signal.throwIfAborted();
  }
  return readBack.promise;
}

function areSame(one: StreamDigest, other: StreamDigest): boolean {
  return one.bytes === other.bytes && one.sha256 === other.sha256;
}
