import type { BackupStore } from '../../adapters/backup-store/backup-store.ts';
import { mayDecrypt } from '../../backup-catalog/backup-revision-history.ts';
import { BackupKeyError } from '../../backup-catalog/catalog-errors.ts';
import { chainOf } from '../../backup-catalog/find-segments-between-revisions.ts';
import type { Segment } from '../../backup-catalog/segment-names.ts';
import { expandRun, RUN_SEGMENTS_MAX } from '../../backup-catalog/segment-runs.ts';
import type { EtcdId } from '../../model/member.ts';
import { streamOf } from '../../runtime/byte-stream.ts';
import { errorText } from '../../runtime/error-text.ts';
import { ChangesUnreadableError, decodeChanges } from '../backup-format/change-segment-codec.ts';
import { decompressStream, isDecompressionError } from '../backup-format/compression.ts';
import { DecryptionError, decryptStream } from '../backup-format/encryption.ts';
import type { KeyedStore } from '../backup-format/encryption-keys.ts';
import { keysOf } from '../backup-format/encryption-keys.ts';
import type { Change } from '../backup-format/revision-change-types.ts';
import { readAhead } from './read-ahead.ts';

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
  store: BackupStore,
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
