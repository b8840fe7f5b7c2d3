/**
 * Checks whether a cluster still continues a stored history. It does not if its volumes were rolled back to a disk
 * snapshot: the cluster ID stays, but revisions are used a second time.
 */

import type { ChangesApi, WatchedChange } from '../../etcd/changes-api.ts';
import { CompactedError } from '../../etcd/changes-api.ts';
import type { MaintenanceApi } from '../../etcd/member-api.ts';
import type { EtcdId } from '../../model/member.ts';
import { stoppable, within } from '../../runtime/abort.ts';
import { errorCode } from '../../runtime/error-text.ts';
import { chainOf } from '../catalog/change-chain.ts';
import type { History, StoredSnapshot, UsableSnapshot } from '../catalog/history.ts';
import { isUsable, mayOpen, newestRevisionOf } from '../catalog/history.ts';
import { rangesOf } from '../catalog/ranges.ts';
import type { Segment } from '../catalog/segment-names.ts';
import type { Change } from '../changes/change.ts';
import { encodeChange } from '../changes/change-codec.ts';
import type { BackupKey } from '../format/key.ts';
import { keyIdsOf } from '../format/key.ts';
import type { BackupStore } from '../store/backup-store.ts';
import { readChanges } from './read-changes.ts';

export type ContinuityDeps = {
  readonly store: BackupStore;
  readonly key: BackupKey | undefined;
  readonly changes: ChangesApi;
  readonly maintenance: Pick<MaintenanceApi, 'hashKv'>;
};

type Continuity = {
  /** The newest history of this cluster ID, unless the cluster has diverged from it. */
  readonly history: History | undefined;
  /** The timeline that new objects belong to. */
  readonly timeline: number;
  /** The revision after which the archive may continue. Undefined means that it needs a new snapshot. */
  readonly resumeAfter: bigint | undefined;
};

/** `unknown` means that etcd has compacted the evidence, or that a stored object cannot be read. */
type Comparison = 'same' | 'different' | 'unknown';

/** Each hash reads the whole database. */
const HASHES_MAX = 3;
const COMPARED_SEGMENTS_MAX = 8;
const COMPARISON_MS_MAX = 120_000;

/** `histories` must have been read before this call, so that none of their objects is newer than the cluster's answer. */
export async function continuityOf(
  deps: ContinuityDeps,
  histories: readonly History[],
  { clientUrl, clusterId }: { readonly clientUrl: string; readonly clusterId: EtcdId },
  signal: AbortSignal,
): Promise<Continuity> {
  const history = histories
    .filter((each) => each.clusterId === clusterId)
    .toSorted((a, b) => a.timeline - b.timeline)
    .at(-1);
  if (history === undefined) {
    return { history, timeline: 1, resumeAfter: undefined };
  }
  const diverged = { history: undefined, timeline: history.timeline + 1, resumeAfter: undefined };
  const revision = await deps.changes.revisionOf(clientUrl, signal);
  if (revision < newestRevisionOf(history)) {
    return diverged;
  }
  const tail = tailOf(history.segments.filter(({ keyId }) => mayOpen(keyIdsOf(deps.key), keyId)));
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

/** New changes may join only objects that were verified, and need a snapshot with the same key as their base. */
function resumePointOf(
  history: History,
  keyId: string | null,
  verifiedEnd: bigint | undefined,
  hashes: ReadonlyMap<StoredSnapshot, Comparison>,
): bigint | undefined {
  const ranges = rangesOf(history).filter((range) => range.keyId === keyId);
  const isRestorable = (revision: bigint): boolean => ranges.some(({ last }) => last.revision === revision);
  const canPass = (revision: bigint): boolean =>
    history.segments.every(({ last }) => last <= revision) &&
    history.snapshots.every((each) => each.revision <= revision || hashes.get(each) === 'same');
  // Continuing at the end of the changes also fills the interval up to a snapshot that was taken in the meantime.
  if (verifiedEnd !== undefined && isRestorable(verifiedEnd) && canPass(verifiedEnd)) {
    return verifiedEnd;
  }
  // Until a snapshot or a segment marks the history as continuous, restores would not look for changes.
  const base = history.isContinuous ? ranges.at(-1)?.base : undefined;
  return base !== undefined && hashes.get(base) === 'same' && canPass(BigInt(base.revision))
    ? BigInt(base.revision)
    : undefined;
}

/** Returns the last few segments that lead to the highest revision without a gap. */
function tailOf(segments: readonly Segment[]): readonly Segment[] {
  const recent = segments.toSorted((a, b) => Number(a.last - b.last)).slice(-COMPARED_SEGMENTS_MAX);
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
  const answer = await maintenance.hashKv(clientUrl, revision === current ? 0n : revision, signal);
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
      return await stoppable(within(signal, COMPARISON_MS_MAX), async (scope, stop) => {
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
      } else if (UNREADABLE.includes(errorCode(error) ?? '')) {
        return 'unknown';
      } else {
        throw error;
      }
    }
  }
  return 'unknown';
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
      throw new Error('etcd ended the watch');
    }
    if (value.revision !== change.revision) {
      return 'unknown';
    }
    if (!encodeChange({ ...change, events: value.events }).equals(encodeChange(change))) {
      return 'different';
    }
  }
  return 'same';
}
