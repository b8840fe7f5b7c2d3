/**
 * Archives all changes of a cluster. Two archives that run concurrently store the same content, because a revision has
 * exactly one content within a history. They therefore need neither a lock nor leader election.
 */

import { StoreError } from '../../adapters/backup-store/store-error.ts';
import { CompactedError } from '../../adapters/etcd/watch-changes-api.ts';
import { folderOf, historyIdOf, snapshotNameOf } from '../../backup-catalog/backup-names.ts';
import { newestRevisionOf, type RevisionHistory } from '../../backup-catalog/backup-revision-history.ts';
import { readCatalog } from '../../backup-catalog/list-stored-backups.ts';
import type { BackupManifest } from '../../backup-catalog/manifest.ts';
import type { Segment } from '../../backup-catalog/segment-names.ts';
import { segmentNameOf } from '../../backup-catalog/segment-names.ts';
import { QUOTA_BYTES_DEFAULT } from '../../model/disk-space-budget.ts';
import type { EtcdId } from '../../model/member.ts';
import { withAbortScope } from '../../runtime/abort-signals.ts';
import { type BackoffRule, backoffDelayMs } from '../../runtime/backoff.ts';
import type { ByteStream } from '../../runtime/byte-stream.ts';
import { type Clock, systemClock } from '../../runtime/clock.ts';
import { errorCode, errorText } from '../../runtime/error-text.ts';
import { findMember, type SnapshotMember } from '../backup/query-snapshot-candidates.ts';
import { storeAndVerify } from '../backup/store-snapshot.ts';
import {
  type BackedUpCluster,
  findAsRestoreDoes,
  requireCluster,
  type TakeBackupDeps,
  takeBackup,
} from '../backup/take-backup.ts';
import { encodeHeader } from '../backup-format/change-segment-codec.ts';
import { compressStream } from '../backup-format/compression.ts';
import { encryptStream, type KeyedStore } from '../backup-format/encryption.ts';
import { pruneBackups, releaseInterimSnapshots } from '../retention/prune-backups.ts';
import type { OpenSegment } from './annotate-segments.ts';
import { ArchiveUpkeep, type UpkeepDeps } from './archive-upkeep.ts';
import {
  type ComparedMember,
  type Continuity,
  continuityOf,
  readContinuedHistory,
} from './detect-cluster-divergence.ts';
import { readChanges } from './read-stored-changes.ts';
import { type FollowDeps, RevisionMissingError, watchEtcdChanges } from './watch-etcd-changes.ts';

type ArchiveDeps = Pick<
  TakeBackupDeps,
  'members' | 'maintenance' | 'snapshots' | 'store' | 'key' | 'compression' | 'documents'
> &
  Pick<FollowDeps, 'changes' | 'maxLagMs' | 'recordsHashes'> &
  Pick<UpkeepDeps, 'volumeBytesMin'> & {
    /** The quota of the cluster. */
    readonly quotaBytes?: number | undefined;
    /** Returns the client URLs at which members might currently be reachable. */
    readonly clientUrls: (signal: AbortSignal) => Promise<readonly string[]>;
    readonly onNotification: (news: ArchiveNotification) => void;
  };

type Time = { readonly clock: Clock; readonly random: () => number; readonly wallMs: () => number };

type Archive = ArchiveDeps &
  Time & {
    readonly cluster: Omit<BackedUpCluster, 'clientUrls'>;
    /** When interim snapshots resume after the store was full. */
    readonly interim: { pausedUntilMs: number };
  };

type Start = Extract<ArchiveNotification, { readonly kind: 'follows' }>;

export type ArchiveNotification =
  /** The archive continues `history` after the revision `from`. */
  | {
      readonly kind: 'follows';
      readonly member: ComparedMember;
      readonly history: RevisionHistory;
      readonly from: bigint;
    }
  /** What the store held at `atMs`. */
  | { readonly kind: 'listed'; readonly histories: readonly RevisionHistory[]; readonly atMs: number }
  /** The archive continues, but restores and listings can become slow. */
  | { readonly kind: 'upkeep-failed'; readonly why: string }
  /** Every change up to this time is stored. */
  | { readonly kind: 'confirmed'; readonly wallMs: number }
  | { readonly kind: 'stored'; readonly segment: Segment }
  /** The revisions between these two cannot be restored. */
  | { readonly kind: 'gap'; readonly after: bigint; readonly before: bigint }
  /** The archive takes a snapshot before it continues. */
  | { readonly kind: 'needs-snapshot'; readonly why: string }
  /** The archive retries, possibly with another member. */
  | { readonly kind: 'interrupted'; readonly why: string };

const RETRY: BackoffRule = { baseMs: 500, capMs: 15_000 };

/** Kubernetes gives a Pod 30 seconds to stop. Changes that were already received are stored within that time. */
const LAST_WRITE_MS = 20_000;

/** A store that was full gets no interim snapshots for this long. */
const FULL_STORE_PAUSE_MS = 24 * 3_600_000;

/**
 * Archives the cluster until `signal` fires. If `cluster` is a function, it is called after each interruption.
 * @throws StoreError if the error is permanent
 */
export async function runContinuousBackupLoop(
  given: ArchiveDeps,
  cluster: Archive['cluster'] | (() => Archive['cluster']),
  signal: AbortSignal,
  time: Time = { clock: systemClock, random: Math.random, wallMs: Date.now },
): Promise<void> {
  const common = { ...given, ...time, interim: { pausedUntilMs: -Infinity } };
  const { clock, random, onNotification } = common;
  let failures = 0;
  let isCompacted = false;

  while (!signal.aborted) {
    try {
      const deps = { ...common, cluster: typeof cluster === 'function' ? cluster() : cluster };
      const start = await findStart(deps, isCompacted, signal);
      isCompacted = false;
      onNotification(start);
      const onConfirmed = (wallMs: number): void => {
        failures = 0;
        onNotification({ kind: 'confirmed', wallMs });
      };
      await followWithUpkeep({ ...deps, onConfirmed }, start, signal);
    } catch (error) {
      if (signal.aborted) {
        return;
      }
      isCompacted ||= error instanceof CompactedError || error instanceof RevisionMissingError;
      onNotification({ kind: 'interrupted', why: errorText(error) });
      if (isPermanentStoreError(error)) {
        throw error;
      }
      failures += 1;
      await clock.pause(backoffDelayMs(RETRY, failures, random), signal);
    }
  }
}

function followWithUpkeep(
  deps: Archive & Pick<FollowDeps, 'onConfirmed'>,
  { member, history, from }: Start,
  signal: AbortSignal,
): Promise<void> {
  const { cluster, onNotification } = deps;
  const onFailure = (why: string): void => onNotification({ kind: 'upkeep-failed', why });

  return withAbortScope(signal, async (scope, stop) => {
    const tidy = async (): Promise<RevisionHistory | undefined> => {
      const owner = { uid: cluster.uid, clusterId: member.clusterId, schedule: cluster.schedule ?? '' };
      // Without a policy, this only thins out the interim snapshots and updates the indexes.
      const { refused } = await pruneBackups(deps.store, folderOf(cluster), owner, {}, deps.wallMs(), scope);
      if (refused !== undefined) {
        onFailure(refused);
      }
      const atMs = deps.wallMs();
      const { histories } = await readCatalog(deps.store, history.folder, scope);
      onNotification({ kind: 'listed', histories, atMs });
      return histories.find(({ id }) => id === history.id);
    };
    const takeInterim = () =>
      takeSnapshot(deps, member, { history, timeline: history.timeline }, 'interim', scope).catch(
        async (error: unknown) => {
          await madeSpace(deps, error, scope);
          throw error;
        },
      );

    const upkeep = new ArchiveUpkeep(
      {
        ...deps,
        keyId: deps.key?.id ?? null,
        tidy,
        takeSnapshot: takeInterim,
        onFailure,
        areInterimSnapshotsPaused: () => isPaused(deps),
      },
      history,
    );
    const store = async (segment: OpenSegment): Promise<void> =>
      upkeep.onStored(await storeSegment(deps, history, segment, signal), segment.bytes);

    const running = upkeep.run(scope);
    try {
      await watchEtcdChanges({ ...deps, store }, member.clientUrl, from + 1n, signal);
    } finally {
      stop();
      await running;
    }
  });
}

async function findStart(deps: Archive, isCompacted: boolean, signal: AbortSignal): Promise<Start> {
  const { cluster, onNotification } = deps;
  const member = await findMember(deps, await deps.clientUrls(signal), signal);
  requireCluster(cluster, member.clusterId);
  const readHistory = () => readContinuedHistory(deps, folderOf(cluster), member, signal);
  const continuity = await continuityOf(deps, await readHistory(), member, signal);
  const { history: continued, timeline, resumeAfter } = continuity;
  if (continued !== undefined && resumeAfter !== undefined && !isCompacted) {
    return { kind: 'follows', member, history: continued, from: resumeAfter };
  }

  onNotification({ kind: 'needs-snapshot', why: snapshotReasonOf(continued, timeline) });
  const manifest = await takeSnapshot(deps, member, continuity, 'base', signal);
  await findAsRestoreDoes(deps, manifest, signal);
  const history = await readHistory();
  if (history?.id !== historyIdOf(manifest.cluster)) {
    throw new Error(`another backup history of cluster ${member.clusterId} was started meanwhile`);
  }
  const from = BigInt(manifest.etcd.revision);
  const after = continued === undefined ? from : newestRevisionOf(continued);
  if (after + 1n < from) {
    onNotification({ kind: 'gap', after, before: from });
  }
  return { kind: 'follows', member, history, from };
}

/** Stores a snapshot of the member's cluster in the given timeline. */
async function takeSnapshot(
  deps: Archive,
  { clusterId: id }: ComparedMember,
  continuity: Pick<Continuity, 'history' | 'timeline'>,
  kind: 'base' | 'interim',
  signal: AbortSignal,
): Promise<BackupManifest> {
  const options = {
    ...deps,
    continuityOf: async () => continuity,
    nameOf: snapshotNameOf,
    nowMs: deps.wallMs,
  };
  const origin = { ...deps.cluster, id, isContinuous: true, clientUrls: await deps.clientUrls(signal) };
  if (kind === 'base') {
    return takeBackup(options, { ...origin, isBase: true }, signal);
  }
  // Without a schedule in its name, an interim snapshot never displaces a backup under the retention policy.
  const takenBy = { name: origin.schedule ?? '' };
  const interim = { ...origin, schedule: null, purpose: 'Interim', takenBy } as const;
  return withAbortScope(signal, (guarded, stop) => {
    const onMember = (source: SnapshotMember): void => void guardQuota(deps, source, guarded).catch(stop);
    return takeBackup({ ...options, onMember }, interim, guarded)
      .catch((error: unknown) => Promise.reject(guarded.aborted ? guarded.reason : error))
      .finally(stop);
  });
}

const QUOTA_POLL_MS = 500;
const QUOTA_SHARE_MAX = 0.85;

/**
 * Rejects if the member's database grows toward its quota. etcd cannot reuse pages while a snapshot reads them, and
 * interim snapshots are taken exactly when much is written.
 */
async function guardQuota(
  { maintenance, clock, quotaBytes = QUOTA_BYTES_DEFAULT }: Archive,
  { clientUrl, member, status }: SnapshotMember,
  signal: AbortSignal,
): Promise<void> {
  const bytesMax = Math.max(status.dbSizeBytes, quotaBytes * QUOTA_SHARE_MAX);
  while (!signal.aborted) {
    await clock.pause(QUOTA_POLL_MS, signal);
    const answer = await maintenance.status(clientUrl, signal);
    if (answer.kind === 'answered' && answer.value.dbSizeBytes > bytesMax) {
      throw new Error(
        `an interim snapshot was abandoned, because the database of ${member.name} grew toward its quota while the snapshot was read; raise the quota, or restores will replay more changes`,
      );
    }
  }
}

function snapshotReasonOf(continued: RevisionHistory | undefined, timeline: number): string {
  if (continued !== undefined) {
    return 'the continuous backup cannot resume where it stopped: the encryption key has changed, or etcd has compacted the last stored revision';
  }
  return timeline > 1
    ? 'the cluster was rolled back, which starts a new backup history'
    : 'this backup history has no snapshot yet';
}

/** Other Pods also add and remove objects, so these errors can be transient. */
const RACE_CODES: readonly string[] = ['STORE_OBJECT_EXISTS', 'STORE_OBJECT_MISSING'];

/** If `error` says that the store is full, deletes and pauses its interim snapshots. Returns whether a retry can succeed. */
async function madeSpace(deps: Archive, error: unknown, signal: AbortSignal): Promise<boolean> {
  if (errorCode(error) !== 'STORE_FULL') {
    return false;
  }
  const wasPaused = isPaused(deps);
  deps.interim.pausedUntilMs = deps.clock.nowMs() + FULL_STORE_PAUSE_MS;
  return (await releaseInterimSnapshots(deps.store, folderOf(deps.cluster), signal)) || !wasPaused;
}

function isPaused({ clock, interim }: Archive): boolean {
  return clock.nowMs() < interim.pausedUntilMs;
}

function isPermanentStoreError(error: unknown): boolean {
  return error instanceof StoreError && !error.isTransient && !RACE_CODES.includes(error.code);
}

/**
 * Stores a segment. Keeps trying for a grace period after `signal` fires, because the latest changes matter most to a
 * restore.
 */
async function storeSegment(
  deps: Archive,
  { folder, id, clusterId }: RevisionHistory,
  open: OpenSegment,
  signal: AbortSignal,
): Promise<Segment> {
  const { first, last, lastSeenAtMs, isLate } = open;
  const { key, clock, random, onNotification } = deps;
  const span = { first, last, lastSeenAtMs, isLate, keyId: key?.id ?? null };
  const segment = { ...span, name: segmentNameOf(`${folder}${id}/`, span) };
  for (let failures = 1; ; failures++) {
    try {
      await withGracePeriod(LAST_WRITE_MS, signal, (scope) =>
        writeSegment(deps, segment, clusterId, open.encoded(), scope),
      );
      onNotification({ kind: 'stored', segment });
      return segment;
    } catch (error) {
      if (signal.aborted || (isPermanentStoreError(error) && !(await madeSpace(deps, error, signal)))) {
        throw error;
      }
      // Nothing is lost as long as etcd retains the revisions. After a compaction, a new snapshot starts a new chain.
      onNotification({ kind: 'interrupted', why: errorText(error) });
      await clock.pause(backoffDelayMs(RETRY, failures, random), signal);
    }
  }
}

/** Runs `work` under a signal that fires `ms` after `signal`. */
async function withGracePeriod(
  ms: number,
  signal: AbortSignal,
  work: (scope: AbortSignal) => Promise<void>,
): Promise<void> {
  const scope = new AbortController();
  const startTimer = (): void => void setTimeout(() => scope.abort(signal.reason), ms).unref();
  if (signal.aborted) {
    startTimer();
  }
  signal.addEventListener('abort', startTimer, { once: true });
  try {
    await work(scope.signal);
  } finally {
    signal.removeEventListener('abort', startTimer);
  }
}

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
