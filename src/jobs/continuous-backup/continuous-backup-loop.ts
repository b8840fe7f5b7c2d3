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
import type { ManifestCache } from '../../backup-catalog/list-stored-backups.ts';
import { readCatalog } from '../../backup-catalog/list-stored-backups.ts';
import type { BackupManifest } from '../../backup-catalog/manifest.ts';
import type { Segment } from '../../backup-catalog/segment-names.ts';
import { segmentNameOf } from '../../backup-catalog/segment-names.ts';
import type { EtcdId } from '../../model/member.ts';
import type { BackoffRule } from '../../runtime/backoff.ts';
import { backoffDelayMs } from '../../runtime/backoff.ts';
import type { Clock } from '../../runtime/clock.ts';
import { errorText } from '../../runtime/error-text.ts';
import type { ContinuityDeps } from './detect-cluster-divergence.ts';
import { continuityOf } from './detect-cluster-divergence.ts';
import type { OpenSegment } from './pending-changes-buffer.ts';
import { writeSegment } from './store-change-segment.ts';
import type { FollowDeps } from './watch-etcd-changes.ts';
import { followChanges, RevisionMissingError } from './watch-etcd-changes.ts';

export type RecordDeps = Omit<FollowDeps, 'store' | 'onConfirmed' | 'clock'> &
  ContinuityDeps & {
    readonly clock: Clock;
    readonly random: () => number;
    /** Returns the member to watch. */
    readonly findMember: (signal: AbortSignal) => Promise<FollowedMember>;
    /** Stores a snapshot in this timeline of the member's cluster ID, as the base of new changes. */
    readonly takeSnapshot: (
      member: FollowedMember,
      timeline: number,
      signal: AbortSignal,
    ) => Promise<BackupManifest>;
    readonly onNotification: (news: ArchiveNotification) => void;
  };

type FollowedMember = { readonly clientUrl: string; readonly clusterId: EtcdId };

export type ArchiveNotification =
  /** The archive continues `history` after the revision `from`. `histories` is the catalog at that time. */
  | {
      readonly kind: 'follows';
      readonly member: FollowedMember;
      readonly history: History;
      readonly histories: readonly History[];
      readonly from: bigint;
    }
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
  const cache: ManifestCache = new Map();
  let failures = 0;
  let isCompacted = false;
  while (!signal.aborted) {
    try {
      const start = await findStart(deps, cluster, { cache, isCompacted }, signal);
      isCompacted = false;
      onNotification(start);
      const onConfirmed = (wallMs: number): void => {
        failures = 0;
        onNotification({ kind: 'confirmed', wallMs });
      };
      const store = (segment: OpenSegment): Promise<void> =>
        storeSegment(deps, start.history, segment, signal);
      await followChanges({ ...deps, onConfirmed, store }, start.member.clientUrl, start.from + 1n, signal);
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

async function findStart(
  deps: RecordDeps,
  cluster: NamedCluster,
  { cache, isCompacted }: { readonly cache: ManifestCache; readonly isCompacted: boolean },
  signal: AbortSignal,
): Promise<Extract<ArchiveNotification, { readonly kind: 'follows' }>> {
  const { store, onNotification } = deps;
  const member = await deps.findMember(signal);
  const before = await readCatalog(store, folderOf(cluster), signal, cache);
  const {
    history: continued,
    timeline,
    resumeAfter,
  } = await continuityOf(deps, before.histories, member, signal);
  if (continued !== undefined && resumeAfter !== undefined && !isCompacted) {
    return { kind: 'follows', member, history: continued, histories: before.histories, from: resumeAfter };
  }
  onNotification({ kind: 'needs-snapshot', why: snapshotReasonOf(continued, timeline) });
  const manifest = await deps.takeSnapshot(member, timeline, signal);
  const { histories } = await readCatalog(store, folderOf(cluster), signal, cache);
  const history = histories.find(({ id }) => id === historyIdOf(manifest.cluster));
  if (history?.clusterId !== member.clusterId) {
    throw new Error(
      `the backup store ${store.place} does not list the snapshot of cluster ${member.clusterId} that was just stored`,
    );
  }
  const from = BigInt(manifest.etcd.revision);
  const after = continued === undefined ? from : newestRevisionOf(continued);
  if (after + 1n < from) {
    onNotification({ kind: 'gap', after, before: from });
  }
  return { kind: 'follows', member, history, histories, from };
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
  { first, last, lastSeenAtMs, isLate, changes }: OpenSegment,
  signal: AbortSignal,
): Promise<void> {
  const { key, clock, random, onNotification } = deps;
  const span = { first, last, lastSeenAtMs, isLate, keyId: key?.id ?? null };
  const segment = { ...span, name: segmentNameOf(`${folder}${id}/`, span) };
  for (let failures = 1; ; failures++) {
    try {
      await withGracePeriod(LAST_WRITE_MS, signal, (scope) =>
        writeSegment(deps, segment, clusterId, changes, scope),
      );
      onNotification({ kind: 'stored', segment });
      return;
    } catch (error) {
      if (signal.aborted || isPermanentStoreError(error)) {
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
