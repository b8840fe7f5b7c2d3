/**
 * Archives all changes of a cluster. Two archives that run concurrently store the same content, because a revision has
 * exactly one content within a history. They therefore need neither a lock nor leader election.
 */

import { StoreError } from '../../adapters/backup-store/store-error.ts';
import { CompactedError } from '../../adapters/etcd/watch-changes-api.ts';
import type { NamedCluster } from '../../backup-catalog/backup-names.ts';
import { folderOf, historyIdOf } from '../../backup-catalog/backup-names.ts';
import type { History } from '../../backup-catalog/backup-revision-history.ts';
import { newestRevisionOf } from '../../backup-catalog/backup-revision-history.ts';
import { readCatalog } from '../../backup-catalog/list-stored-backups.ts';
import type { BackupManifest } from '../../backup-catalog/manifest.ts';
import type { Segment } from '../../backup-catalog/segment-names.ts';
import { segmentNameOf } from '../../backup-catalog/segment-names.ts';
import { withAbortScope } from '../../runtime/abort-signals.ts';
import type { BackoffRule } from '../../runtime/backoff.ts';
import { backoffDelayMs } from '../../runtime/backoff.ts';
import type { Clock } from '../../runtime/clock.ts';
import { errorCode, errorText } from '../../runtime/error-text.ts';
import { ArchiveUpkeep, type UpkeepDeps } from './archive-upkeep.ts';
import type { ComparedMember, ContinuityDeps } from './detect-cluster-divergence.ts';
import { continuityOf, readContinuedHistory } from './detect-cluster-divergence.ts';
import type { OpenSegment } from './pending-changes-buffer.ts';
import { writeSegment } from './store-change-segment.ts';
import type { FollowDeps } from './watch-etcd-changes.ts';
import { followChanges, RevisionMissingError } from './watch-etcd-changes.ts';

export type RecordDeps = Omit<FollowDeps, 'store' | 'onConfirmed' | 'clock'> &
  ContinuityDeps &
  Pick<UpkeepDeps, 'volumeBytesMin' | 'areInterimSnapshotsPaused'> & {
    /** Deletes and pauses the interim snapshots of a full store. Returns whether a retry can succeed. */
    readonly makeSpace: (signal: AbortSignal) => Promise<boolean>;
    readonly clock: Clock;
    readonly random: () => number;
    /** Returns the member to watch. */
    readonly findMember: (signal: AbortSignal) => Promise<FollowedMember>;
    /** Stores a snapshot in this timeline of the member's cluster ID. */
    readonly takeSnapshot: (
      member: FollowedMember,
      timeline: number,
      kind: 'base' | 'interim',
      signal: AbortSignal,
    ) => Promise<BackupManifest>;
    /** Thins out the interim snapshots and updates the indexes. Returns why that failed, if it did. */
    readonly prune: (member: FollowedMember, signal: AbortSignal) => Promise<string | undefined>;
    readonly onNotification: (news: ArchiveNotification) => void;
  };

type FollowedMember = ComparedMember;

type Start = Extract<ArchiveNotification, { readonly kind: 'follows' }>;

export type ArchiveNotification =
  /** The archive continues `history` after the revision `from`. */
  | {
      readonly kind: 'follows';
      readonly member: FollowedMember;
      readonly history: History;
      readonly from: bigint;
    }
  /** What the store held at `atMs`. */
  | { readonly kind: 'listed'; readonly histories: readonly History[]; readonly atMs: number }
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

/** Archives changes until `signal` fires. @throws StoreError if the error is permanent */
export async function recordChanges(
  deps: RecordDeps,
  cluster: NamedCluster,
  signal: AbortSignal,
): Promise<void> {
  const { clock, random, onNotification } = deps;
  let failures = 0;
  let isCompacted = false;
  while (!signal.aborted) {
    try {
      const start = await findStart(deps, cluster, isCompacted, signal);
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
  deps: RecordDeps & Pick<FollowDeps, 'onConfirmed'>,
  { member, history, from }: Start,
  signal: AbortSignal,
): Promise<void> {
  const { onNotification } = deps;
  const onFailure = (why: string): void => onNotification({ kind: 'upkeep-failed', why });
  return withAbortScope(signal, async (scope, stop) => {
    const tidy = async (): Promise<History | undefined> => {
      const refused = await deps.prune(member, scope);
      if (refused !== undefined) {
        onFailure(refused);
      }
      const atMs = deps.wallMs();
      const { histories } = await readCatalog(deps.store, history.folder, scope);
      onNotification({ kind: 'listed', histories, atMs });
      return histories.find(({ id }) => id === history.id);
    };
    const takeSnapshot = () =>
      deps.takeSnapshot(member, history.timeline, 'interim', scope).catch(async (error: unknown) => {
        await madeSpace(deps, error, scope);
        throw error;
      });
    const upkeep = new ArchiveUpkeep(
      { ...deps, keyId: deps.key?.id ?? null, tidy, takeSnapshot, onFailure },
      history,
    );
    const store = async (segment: OpenSegment): Promise<void> =>
      upkeep.onStored(await storeSegment(deps, history, segment, signal), segment.bytes);
    const running = upkeep.run(scope);
    try {
      await followChanges({ ...deps, store }, member.clientUrl, from + 1n, signal);
    } finally {
      stop();
      await running;
    }
  });
}

async function findStart(
  deps: RecordDeps,
  cluster: NamedCluster,
  isCompacted: boolean,
  signal: AbortSignal,
): Promise<Start> {
  const { store, onNotification } = deps;
  const member = await deps.findMember(signal);
  const readHistory = () => readContinuedHistory(deps, folderOf(cluster), member, signal);
  const {
    history: continued,
    timeline,
    resumeAfter,
  } = await continuityOf(deps, await readHistory(), member, signal);
  if (continued !== undefined && resumeAfter !== undefined && !isCompacted) {
    return { kind: 'follows', member, history: continued, from: resumeAfter };
  }
  onNotification({ kind: 'needs-snapshot', why: snapshotReasonOf(continued, timeline) });
  const manifest = await deps.takeSnapshot(member, timeline, 'base', signal);
  const history = await readHistory();
  if (history?.id !== historyIdOf(manifest.cluster)) {
    throw new Error(
      `the backup store ${store.place} does not list the snapshot of cluster ${member.clusterId} that was just stored`,
    );
  }
  const from = BigInt(manifest.etcd.revision);
  const after = continued === undefined ? from : newestRevisionOf(continued);
  if (after + 1n < from) {
    onNotification({ kind: 'gap', after, before: from });
  }
  return { kind: 'follows', member, history, from };
}

function snapshotReasonOf(continued: History | undefined, timeline: number): string {
  if (continued !== undefined) {
    return 'the continuous backup cannot resume where it stopped: the encryption key has changed, or etcd has compacted the last stored revision';
  }
  return timeline > 1
    ? 'the cluster was rolled back, which starts a new backup history'
    : 'this backup history has no snapshot yet';
}

/** Other Pods also add and remove objects, so these errors can be transient. */
const RACE_CODES: readonly string[] = ['STORE_OBJECT_EXISTS', 'STORE_OBJECT_MISSING'];

async function madeSpace(deps: RecordDeps, error: unknown, signal: AbortSignal): Promise<boolean> {
  return errorCode(error) === 'STORE_FULL' && (await deps.makeSpace(signal));
}

function isPermanentStoreError(error: unknown): boolean {
  return error instanceof StoreError && !error.isTransient && !RACE_CODES.includes(error.code);
}

/**
 * Stores a segment. Keeps trying for a grace period after `signal` fires, because the latest changes matter most to a
 * restore.
 */
async function storeSegment(
  deps: RecordDeps,
  { folder, id, clusterId }: History,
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
