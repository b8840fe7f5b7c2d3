/** Replays changes on a snapshot in batches, compares the result with the recorded hashes, and keeps it small. */

import type { HashKv } from '../../adapters/etcd/member-api.ts';
import { readDatabaseProgress } from '../../adapters/etcd/read-offline-cluster-metadata.ts';
import { BackupDamagedError } from '../../backup-catalog/catalog-errors.ts';
import type { Change } from '../backup-format/change-segment-codec.ts';
import { compactionRequestOf } from '../backup-format/changes-to-raft-entries.ts';
import { LeaseLedger } from './lease-ledger.ts';
import type { Append, Batch, WorkingCopy } from './working-copy.ts';
import { ReplayFailedError } from './working-copy.ts';

export type Replay = {
  /** The last revision to replay. */
  readonly revision: bigint;
  /** Yields every revision after `from`, at least up to `revision`. */
  readonly changesAfter: (from: bigint) => AsyncIterable<Change>;
  /** How many bytes of changes are appended to the WAL in one batch. */
  readonly batchBytes?: number | undefined;
};

type ReplayStart = {
  /** The name of the snapshot, for messages. */
  readonly title: string;
  readonly revision: bigint;
  readonly hash: HashKv | undefined;
  /** The quota of the cluster that gets the data. Its volume, and so the work volume, holds twice as much. */
  readonly quotaBytes: number;
};

/** etcd loads the entire WAL at startup, which takes about four times its size in memory. */
const BATCH_BYTES = 64 * 1_024 ** 2;
/** Besides its content, a request takes this much memory in etcd, and about as much space in the database. */
const REQUEST_OVERHEAD_BYTES = 100;

/**
 * Once the changes would make the database grow by this factor, plus an amount that is not worth the effort, each batch
 * compacts the history, so that etcd reuses the space. The result is then defragmented, because every member gets it.
 */
const GROWTH_FACTOR_MAX = 1.5;
const GROWTH_BYTES_MAX = 8 * 1_024 ** 2;
/** A result leaves this share of the quota for the first writes, if shrinking can achieve that. */
export const QUOTA_SHARE_MAX = 0.8;

/**
 * Brings `copy` to the revision of `replay`, and returns the last revision at which its hash matched a recorded hash.
 * @throws ReplayFailedError, BackupDamagedError, or the error of `changesAfter`
 */
export async function replayChanges(
  copy: WorkingCopy,
  start: ReplayStart,
  replay: Replay,
  signal: AbortSignal,
): Promise<bigint | undefined> {
  const baseBytes = await copy.bytes();
  const bytesMax = Math.min(
    baseBytes * GROWTH_FACTOR_MAX + GROWTH_BYTES_MAX,
    start.quotaBytes * QUOTA_SHARE_MAX,
  );

  const batches = batchesOf(copy, start, replay, bytesMax - baseBytes, signal);
  let compared: bigint | undefined;
  let next = batches.next();
  try {
    for (let step = await next; step.done !== true; step = await next) {
      // The next batch is downloaded and encoded while etcd applies this one.
      next = batches.next();
      next.catch(() => undefined);
      const { batch, revision, hash } = step.value;
      const found = await copy.apply(batch, revision, hash);
      if (found !== undefined && hash !== undefined && found !== hash.hash) {
        throw mismatchError(start, hash, found, compared);
      }
      compared = found === undefined ? compared : hash?.revision;
    }
  } finally {
    await batches.return();
  }

  if ((await copy.bytes()) > bytesMax) {
    await copy.shrink(replay.revision);
  }
  return compared;
}

/** A batch, the revision that it reaches, and the recorded hash to compare there. */
type PlannedBatch = { readonly batch: Batch; readonly revision: bigint; readonly hash: HashKv | undefined };

/** Yields at least one batch. `spareBytes` is the amount of changes after which the history is compacted. */
async function* batchesOf(
  copy: WorkingCopy,
  start: ReplayStart,
  { revision, changesAfter, batchBytes = Math.min(BATCH_BYTES, start.quotaBytes / 2) }: Replay,
  spareBytes: number,
  signal: AbortSignal,
): AsyncGenerator<PlannedBatch, void, undefined> {
  const ledger = start.revision < revision ? await LeaseLedger.of(copy.file, signal) : new LeaseLedger();
  const changes = changesAfter(start.revision)[Symbol.asyncIterator]();
  let { compactRevision } = await readDatabaseProgress(copy.file);
  let [reached, hash, bytes] = [start.revision, start.hash, 0];

  const compact = async (append: Append, to: bigint): Promise<void> => {
    if (to > compactRevision) {
      compactRevision = to;
      await append(compactionRequestOf(to));
    }
  };
  // A hash depends on the compaction revision, so the copy must be able to reach the same one.
  const comparable = (each: HashKv | undefined) =>
    each !== undefined && each.compactRevision >= compactRevision ? each : undefined;

  const fill = async (append: Append): Promise<void> => {
    await compact(append, bytes > Math.max(0, spareBytes) ? reached : -1n);
    for (const end = bytes + batchBytes; bytes < end && reached < revision; ) {
      const change = await nextOf(changes, revision);
      for (const request of ledger.requestsOf(change)) {
        await append(request);
        bytes += request.length + REQUEST_OVERHEAD_BYTES;
      }
      // A later hash also covers everything before it.
      [reached, hash] = [change.revision, comparable(change.hash) ?? hash];
    }
    for (const request of ledger.revocations()) {
      await append(request);
    }
    hash = comparable(hash);
    await compact(append, hash?.compactRevision ?? -1n);
  };

  try {
    do {
      const batch = await copy.prepare(fill);
      yield { batch, revision: reached, hash };
      hash = undefined;
    } while (reached < revision);
  } finally {
    await changes.return?.();
  }
}

async function nextOf(changes: AsyncIterator<Change>, revision: bigint): Promise<Change> {
  const { value, done } = await changes.next();
  if (done === true) {
    throw new ReplayFailedError(
      `the changes stored by the continuous backup end before revision ${revision}`,
    );
  }
  return value;
}

export function mismatchError(
  start: Pick<ReplayStart, 'title' | 'revision'>,
  { revision, hash }: HashKv,
  found: number,
  compared?: bigint,
): BackupDamagedError {
  const isReplayed = revision > start.revision;
  const source = isReplayed ? `${start.title} and the later changes` : start.title;
  const remedy = isReplayed
    ? `restore revision ${compared ?? start.revision}, or a later backup`
    : 'restore another backup';
  return new BackupDamagedError(
    `the keys in ${source} at revision ${revision} differ from the keys that the cluster had (hash ${found}, expected ${hash}); ${remedy}`,
  );
}
