/**
 * Checks whether a cluster still continues a stored history. A cluster diverges from its history if its volumes are
 * rolled back to a disk snapshot: the cluster ID stays the same, but revision numbers are reused.
 */

import type { MaintenanceApi } from '../../adapters/etcd/member-api.ts';
import type { ChangesApi, WatchedChange } from '../../adapters/etcd/watch-changes-api.ts';
import { CompactedError } from '../../adapters/etcd/watch-changes-api.ts';
import type {
  RevisionHistory,
  StoredSnapshot,
  UsableSnapshot,
} from '../../backup-catalog/backup-revision-history.ts';
import { isUsable, mayDecrypt, newestRevisionOf } from '../../backup-catalog/backup-revision-history.ts';
import { readEndOfHistory } from '../../backup-catalog/list-stored-backups.ts';
import { chainOf, rangesOf } from '../../backup-catalog/restorable-ranges.ts';
import type { Segment } from '../../backup-catalog/segment-names.ts';
import { NEWEST_SEGMENTS } from '../../backup-catalog/segment-runs.ts';
import type { EtcdStatus } from '../../model/local-etcd-state.ts';
import type { EtcdId } from '../../model/member.ts';
import { signalWithTimeout, withAbortScope } from '../../runtime/abort-signals.ts';
import { errorCode } from '../../runtime/error-text.ts';
import type { Change } from '../backup-format/change-segment-codec.ts';
import { encodeEvents } from '../backup-format/change-segment-codec.ts';
import type { KeyedStore } from '../backup-format/encryption.ts';
import { keyIdsOf } from '../backup-format/encryption.ts';
import { readChanges } from './read-stored-changes.ts';

type ContinuityDeps = KeyedStore & {
  readonly changes: ChangesApi;
  readonly maintenance: Pick<MaintenanceApi, 'hashKv'>;
  /** If set, a comparison that fails counts as unknown. A snapshot is better in the wrong history than not taken. */
  readonly toleratesFailure?: boolean;
};

export type ComparedMember = {
  readonly clientUrl: string;
  readonly clusterId: EtcdId;
  readonly status: Pick<EtcdStatus, 'revision'>;
};

export type Continuity = {
  /** The newest history of this cluster ID, unless the cluster has diverged from it. */
  readonly history: RevisionHistory | undefined;
  /** The timeline that new objects belong to. */
  readonly timeline: number;
  /** The revision after which the archive can resume, or undefined if the archive needs a new snapshot. */
  readonly resumeAfter: bigint | undefined;
};

/** `unknown` means that etcd has compacted the revisions to compare, or that a stored object cannot be read. */
type Comparison = 'same' | 'different' | 'unknown';

/** Each hash reads the entire database. */
const HASHES_MAX = 3;
const COMPARISON_MS_MAX = 120_000;

/** Reads the end of the newest history of the member's cluster ID. */
export function readContinuedHistory(
  { store }: ContinuityDeps,
  folder: string,
  { clusterId, status }: ComparedMember,
  signal: AbortSignal,
): Promise<RevisionHistory | undefined> {
  return readEndOfHistory(store, folder, { clusterId, revision: status.revision ?? 0n }, signal);
}

/**
 * Compares the cluster with its stored history. Read `history` before this call, so that no stored object is newer than
 * the cluster's response.
 */
export async function continuityOf(
  deps: ContinuityDeps,
  history: RevisionHistory | undefined,
  { clientUrl, clusterId }: ComparedMember,
  signal: AbortSignal,
): Promise<Continuity> {
  if (history === undefined) {
    return { history, timeline: 1, resumeAfter: undefined };
  }
  const diverged = { history: undefined, timeline: history.timeline + 1, resumeAfter: undefined };
  const revision = await deps.changes.revisionOf(clientUrl, signal);
  if (revision < newestRevisionOf(history)) {
    return diverged;
  }
  const tail = tailOf(history.segments.filter(({ keyId }) => mayDecrypt(keyIdsOf(deps.key), keyId)));
  const changes = await compareChanges(deps, clientUrl, clusterId, tail, signal);
  const hashes = new Map<StoredSnapshot, Comparison>();
  for (const snapshot of history.snapshots.filter(isUsable).slice(tail.length === 0 ? -1 : -HASHES_MAX)) {
    if (snapshot.revision >= (tail[0]?.first ?? 0n) - 1n) {
      hashes.set(snapshot, await compareHash(deps, clientUrl, snapshot, revision, signal));
    }
  }
  if (changes === 'different' || [...hashes.values()].includes('different')) {
    return diverged;
  }
  const verifiedEnd = changes === 'same' ? tail.at(-1)?.last : undefined;
  const resumeAfter = resumePointOf(history, deps.key?.id ?? null, verifiedEnd, hashes);
  return { history, timeline: history.timeline, resumeAfter };
}

/**
 * Returns the revision to resume after. New changes can only extend verified objects, and need a base snapshot with the
 * same key.
 */
function resumePointOf(
  history: RevisionHistory,
  keyId: string | null,
  verifiedEnd: bigint | undefined,
  hashes: ReadonlyMap<StoredSnapshot, Comparison>,
): bigint | undefined {
  const ranges = rangesOf(history).filter((range) => range.keyId === keyId);
  const isRestorable = (revision: bigint): boolean =>
    // Without the older segments, the chain from the snapshot cannot be checked. The next snapshot repairs a gap.
    ranges.some(({ last }) => last.revision === revision || history.isPartial);
  const canResumeAfter = (revision: bigint): boolean =>
    history.segments.every(({ last }) => last <= revision) &&
    history.snapshots.every((each) => each.revision <= revision || hashes.get(each) === 'same');
  // Continuing at the end of the changes also fills the interval up to a snapshot that was taken in the meantime.
  if (verifiedEnd !== undefined && isRestorable(verifiedEnd) && canResumeAfter(verifiedEnd)) {
    return verifiedEnd;
  }
  // Until a snapshot or a segment marks the history as continuous, restores would not look for changes.
  const base = history.isContinuous ? ranges.at(-1)?.base : undefined;
  return base !== undefined && hashes.get(base) === 'same' && canResumeAfter(BigInt(base.revision))
    ? BigInt(base.revision)
    : undefined;
}

/** Returns the last few segments that lead to the highest revision without a gap. */
function tailOf(segments: readonly Segment[]): readonly Segment[] {
  const recent = segments
    .toSorted((a, b) => Number(a.last - b.last))
    .slice(-NEWEST_SEGMENTS)
    .filter(({ count }) => count === undefined);
  const end = recent.at(-1)?.last;
  return (
    recent.map(({ first }) => chainOf(recent, first - 1n)).find(({ reached }) => reached === end)?.segments ??
    []
  );
}

async function compareHash(
  { maintenance }: ContinuityDeps,
  clientUrl: string,
  { manifest }: UsableSnapshot,
  current: bigint,
  signal: AbortSignal,
): Promise<Comparison> {
  const { hash } = manifest.etcd;
  if (hash === null) {
    return 'unknown';
  }
  const revision = BigInt(hash.revision);
  // etcd 3.5 hashes its compaction revision only if it is asked for the latest revision.
  const answer = await maintenance.hashKv(
    clientUrl,
    revision === current ? 0n : revision,
    signalWithTimeout(signal, COMPARISON_MS_MAX),
  );
  const isComparable =
    answer.kind === 'answered' &&
    answer.value.compactRevision === BigInt(hash.compactRevision) &&
    (revision !== current || answer.value.revision === revision);
  if (!isComparable) {
    return 'unknown';
  }
  return answer.value.hash === hash.value ? 'same' : 'different';
}

async function compareChanges(
  deps: ContinuityDeps,
  clientUrl: string,
  clusterId: EtcdId,
  tail: readonly Segment[],
  signal: AbortSignal,
): Promise<Comparison> {
  const end = tail.at(-1)?.last ?? 0n;
  for (let from = (tail[0]?.first ?? 1n) - 1n; from < end; ) {
    try {
      return await withAbortScope(signalWithTimeout(signal, COMPARISON_MS_MAX), async (scope, stop) => {
        using _watch = { [Symbol.dispose]: stop };
        const stored = readChanges(
          deps,
          clusterId,
          tail.filter(({ last }) => last > from),
          from,
          scope,
        );
        return await compareStreams(stored, deps.changes.changes(clientUrl, from + 1n, scope));
      });
    } catch (error) {
      if (error instanceof CompactedError) {
        // The events at the compaction revision itself may be incomplete.
        from = error.compactRevision > from ? error.compactRevision : from + 1n;
      } else if (isTolerated(deps, error, signal)) {
        return 'unknown';
      } else {
        throw error;
      }
    }
  }
  return 'unknown';
}

function isTolerated({ toleratesFailure }: ContinuityDeps, error: unknown, signal: AbortSignal): boolean {
  return UNREADABLE.includes(errorCode(error) ?? '') || (toleratesFailure === true && !signal.aborted);
}

const UNREADABLE = [
  'CHANGES_UNREADABLE',
  'BACKUP_UNDECIPHERABLE',
  'STORE_OBJECT_MISSING',
  'STORE_OBJECT_ARCHIVED',
];

async function compareStreams(
  stored: AsyncIterable<Change>,
  live: AsyncIterable<WatchedChange>,
): Promise<Comparison> {
  const watch = live[Symbol.asyncIterator]();
  for await (const change of stored) {
    const { value, done } = await watch.next();
    if (done === true) {
      throw new Error('etcd closed the watch');
    }
    if (value.revision !== change.revision) {
      return 'unknown';
    }
    if (!encodeEvents({ ...change, events: value.events }).equals(encodeEvents(change))) {
      return 'different';
    }
  }
  return 'same';
}
