import type { BackupStore } from '../../adapters/storage/backup-store.ts';
import { StoreError, type StoreErrorCode } from '../../adapters/storage/store-error.ts';
import type { ByteStream, StreamFacts } from '../../runtime/byte-stream.ts';
import { measured } from '../format/measured.ts';

/** What came back from the store is not what went there. */
class StoredDifferentlyError extends Error {
  readonly code = 'BACKUP_STORED_DIFFERENTLY';
}

/**
 * What a store says to a request that is repeated because the answer to the first one was lost: the object is there, or
 * its upload is none any more.
 */
const AFTER_A_LOST_ANSWER: readonly StoreErrorCode[] = ['STORE_OBJECT_EXISTS', 'STORE_OBJECT_MISSING'];

/** Stores `bytes` as `name`, and reads them back. @throws StoredDifferentlyError, StoreError */
export async function storeWhole(
  store: BackupStore,
  name: string,
  bytes: ByteStream,
  signal: AbortSignal,
): Promise<StreamFacts> {
  let sent: StreamFacts | undefined;
  const sending = measured(bytes, (facts) => {
    sent = facts;
  });
  try {
    await store.write(name, sending, signal);
  } catch (error) {
    const mayBeThere = error instanceof StoreError && AFTER_A_LOST_ANSWER.includes(error.code);
    if (sent === undefined || !mayBeThere || !(await isThere(store, name, sent, signal))) {
      throw error;
    }
    return sent;
  }
  const came = await factsOf(store, name, signal);
  if (sent === undefined || !areSame(came, sent)) {
    await store.remove(name, signal);
    throw new StoredDifferentlyError(
      `${store.place}${name} came back with ${came.bytes} bytes and SHA-256 ${came.sha256}, and ${sent?.bytes} bytes with ${sent?.sha256} were sent; it was removed`,
    );
  }
  return sent;
}

/** What somebody else has stored under that name stays as it is. */
async function isThere(
  store: BackupStore,
  name: string,
  sent: StreamFacts,
  signal: AbortSignal,
): Promise<boolean> {
  try {
    return areSame(await factsOf(store, name, signal), sent);
  } catch (error) {
    if (error instanceof StoreError && error.code === 'STORE_OBJECT_MISSING') {
      return false;
    }
    throw error;
  }
}

/** A store that says it has all of it may be mistaken, and nobody would know before the day it is needed. */
async function factsOf(store: BackupStore, name: string, signal: AbortSignal): Promise<StreamFacts> {
  const came = Promise.withResolvers<StreamFacts>();
  for await (const _ of measured(await store.read(name, signal), came.resolve)) {
    signal.throwIfAborted();
  }
  return came.promise;
}

function areSame(one: StreamFacts, other: StreamFacts): boolean {
  return one.bytes === other.bytes && one.sha256 === other.sha256;
}
