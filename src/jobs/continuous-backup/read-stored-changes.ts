import type { BackupStoreClient } from '../../adapters/backup-store/backup-store.ts';
import { mayDecrypt } from '../../backup-catalog/backup-revision-history.ts';
import { BackupKeyError } from '../../backup-catalog/catalog-errors.ts';
import { chainOf } from '../../backup-catalog/restorable-ranges.ts';
import type { Segment } from '../../backup-catalog/segment-names.ts';
import { expandRun, RUN_SEGMENTS_MAX } from '../../backup-catalog/segment-runs.ts';
import type { EtcdId } from '../../model/member.ts';
import { streamOf } from '../../runtime/byte-stream.ts';
import { errorText } from '../../runtime/error-text.ts';
import { type Change, ChangesUnreadableError, decodeChanges } from '../backup-format/change-segment-codec.ts';
import { decompressStream, isDecompressionError } from '../backup-format/compression.ts';
import { DecryptionError, decryptStream, type KeyedStore, keysOf } from '../backup-format/encryption.ts';

/**
 * Yields every revision after `from`, once and in order, from a chain of segments and runs.
 * @throws ChangesUnreadableError, BackupKeyError, DecryptionError, StoreError
 */
export async function* readChanges(
  deps: KeyedStore,
  clusterId: EtcdId,
  segments: readonly Segment[],
  from: bigint,
  signal: AbortSignal,
): AsyncGenerator<Change, void, undefined> {
  let reached = from;
  for await (const objects of objectsOf(deps.store, segments, from, signal)) {
    for await (const [segment, content] of readAhead(deps.store, objects, signal)) {
      for await (const change of readSegment(deps, clusterId, segment, content, signal)) {
        if (change.revision > reached + 1n) {
          throw unusableError(segment, `it is missing revision ${reached + 1n}`);
        }
        if (change.revision > reached) {
          reached = change.revision;
          yield change;
        }
      }
      if (reached < segment.last) {
        throw unusableError(segment, `it ends before revision ${segment.last}`);
      }
    }
  }
}

/** Yields the stored objects of a chain, a limited number at a time. */
async function* objectsOf(
  store: BackupStoreClient,
  segments: readonly Segment[],
  from: bigint,
  signal: AbortSignal,
): AsyncGenerator<readonly Segment[], void, undefined> {
  let objects: Segment[] = [];
  let reached = from;
  for (const run of segments.filter(({ last }) => last > from)) {
    const chain =
      run.count === undefined
        ? { segments: [run], reached: run.last }
        : chainOf(await expandRun(store, run, signal), reached);
    objects.push(...chain.segments);
    reached = chain.reached > reached ? chain.reached : reached;
    if (reached < run.last || objects.length >= RUN_SEGMENTS_MAX) {
      yield objects;
      objects = [];
    }
    if (reached < run.last) {
      throw new ChangesUnreadableError(
        `the changes after revision ${reached} are missing from ${store.place}, although the index lists them; restore to revision ${reached} or earlier, or delete the directory catalog/ of the backup history to list what remains`,
      );
    }
  }
  yield objects;
}

async function* readSegment(
  { store, key }: KeyedStore,
  clusterId: EtcdId,
  segment: Segment,
  content: readonly Uint8Array[] | undefined,
  signal: AbortSignal,
): AsyncGenerator<Change, void, undefined> {
  const { name, keyId } = segment;
  const keys = keyId === null ? [undefined] : keysOf(key).filter(({ id }) => mayDecrypt([id], keyId));
  if (keys.length === 0) {
    throw new BackupKeyError(
      `${name} is encrypted with a key that was not provided; specify the Secret that contains the required key`,
    );
  }

  for (const each of keys) {
    const stored = content === undefined ? await store.read(name, signal) : streamOf(content);
    try {
      yield* decodeChanges(
        decompressStream(each === undefined ? stored : decryptStream(stored, each.bytes)),
        clusterId,
      );
      return;
    } catch (error) {
      // The name of a segment of layout 1 has no key ID, so each key is tried.
      if (!(error instanceof DecryptionError) || each === keys.at(-1)) {
        throw explainError(error, segment);
      }
    }
  }
}

function explainError(error: unknown, segment: Segment): unknown {
  if (error instanceof DecryptionError) {
    return new DecryptionError(
      `${segment.name} cannot be used because ${error.message}; specify the Secret that contains its key, or ${remedyFor(segment)}`,
    );
  }
  return error instanceof ChangesUnreadableError || isDecompressionError(error)
    ? unusableError(segment, errorText(error))
    : error;
}

function unusableError(segment: Segment, why: string): ChangesUnreadableError {
  return new ChangesUnreadableError(`${segment.name} cannot be used because ${why}; ${remedyFor(segment)}`);
}

function remedyFor({ first }: Segment): string {
  return `restore to revision ${first - 1n} or earlier`;
}

/** Together, these limit the memory for objects that are read ahead to 4 MiB. */
const OBJECTS_AHEAD = 8;
const OBJECT_BYTES_MAX = 512 * 1024;

type Prefetched = readonly Uint8Array[] | undefined;

/**
 * Yields each object with its content, while the next objects are being downloaded. Most change segments are so small
 * that the latency of the store dominates. The content is undefined if the caller must read the object: the first
 * object, a large object, or one that failed to download.
 */
export async function* readAhead<T extends { readonly name: string }>(
  store: Pick<BackupStoreClient, 'read'>,
  objects: readonly T[],
  signal: AbortSignal,
): AsyncGenerator<readonly [T, Prefetched], void, undefined> {
  const done = new AbortController();
  const scope = AbortSignal.any([signal, done.signal]);
  const pending: Promise<Prefetched>[] = [Promise.resolve(undefined)];
  try {
    for (const [index, object] of objects.entries()) {
      for (const { name } of objects.slice(index + pending.length, index + 1 + OBJECTS_AHEAD)) {
        pending.push(readIfSmall(store, name, scope).catch(() => undefined));
      }
      yield [object, await pending.shift()];
    }
  } finally {
    done.abort();
  }
}

async function readIfSmall(
  store: Pick<BackupStoreClient, 'read'>,
  name: string,
  signal: AbortSignal,
): Promise<Prefetched> {
  const chunks: Uint8Array[] = [];
  let bytes = 0;
  for await (const chunk of await store.read(name, signal)) {
    bytes += chunk.length;
    if (bytes > OBJECT_BYTES_MAX) {
      return undefined;
    }
    chunks.push(chunk);
  }
  return chunks;
}
