import type { BackupStore } from '../../adapters/backup-store/backup-store.ts';
import { mayDecrypt } from '../../backup-catalog/backup-revision-history.ts';
import { BackupKeyError } from '../../backup-catalog/find-backups-for-revision.ts';
import type { Segment } from '../../backup-catalog/segment-names.ts';
import type { EtcdId } from '../../model/member.ts';
import { streamOf } from '../../runtime/byte-stream.ts';
import { errorText } from '../../runtime/error-text.ts';
import { ChangesUnreadableError, decodeChanges } from '../backup-format/change-segment-codec.ts';
import { decompressStream, isDecompressionError } from '../backup-format/compression.ts';
import { DecryptionError, decryptStream } from '../backup-format/encryption.ts';
import type { BackupKey } from '../backup-format/encryption-keys.ts';
import { keysOf } from '../backup-format/encryption-keys.ts';
import { LeaseGrants } from '../backup-format/lease-grants.ts';
import type { Change } from '../backup-format/revision-change-types.ts';
import { readAhead } from './read-ahead.ts';

type ReadChangesDeps = { readonly store: BackupStore; readonly key: BackupKey | undefined };

/**
 * Yields every revision after `from`, once and in order, from a chain of segments. Each lease is granted with the first
 * change that uses it, because a snapshot may have been taken while the lease did not exist.
 * @throws ChangesUnreadableError, BackupKeyError, DecryptionError, StoreError
 */
export async function* readChanges(
  deps: ReadChangesDeps,
  clusterId: EtcdId,
  segments: readonly Segment[],
  from: bigint,
  signal: AbortSignal,
): AsyncGenerator<Change, void, undefined> {
  const grants = new LeaseGrants();
  let reached = from;
  for await (const [segment, content] of readAhead(deps.store, segments, signal)) {
    for await (const change of readSegment(deps, clusterId, segment, content, signal)) {
      if (change.revision > reached + 1n) {
        throw unusableError(segment, `it is missing revision ${reached + 1n}`);
      }
      if (change.revision > reached) {
        reached = change.revision;
        yield grants.complete(change);
      } else {
        grants.skip(change);
      }
    }
    if (reached < segment.last) {
      throw unusableError(segment, `it ends before revision ${segment.last}`);
    }
  }
}

async function* readSegment(
  { store, key }: ReadChangesDeps,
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
