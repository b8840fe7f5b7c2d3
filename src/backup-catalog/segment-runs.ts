/**
 * Lists the segments of a history in bounded memory. A year of steady writes has six million segments, so consecutive
 * segments are folded into runs. Only a reader of the changes needs the names of the objects in a run.
 */
import type { BackupStoreClient } from '../adapters/backup-store/backup-store.ts';
import { StoreError } from '../adapters/backup-store/store-error.ts';
import type { Segment } from './segment-names.ts';
import { readSegmentName } from './segment-names.ts';

type ListedSegment = Segment & { readonly storedAtMs: number };

/** One page of a listing. */
export const RUN_SEGMENTS_MAX = 1_000;

/** The newest segments are not folded, because backups compare them with the cluster. */
export const NEWEST_SEGMENTS = 8;

/** The tolerated clock skew. Snapshots and changes are timestamped on different nodes. */
export const SKEW_MS_MAX = 5_000;

/** Beyond this many runs, a run also absorbs outages and clock changes, and the listing shows them less precisely. */
const PRECISE_RUNS_MAX = 30_000;
/** Thirty years of steady writes, or as many missing segments. */
const RUNS_MAX = 200_000;

/** Yields the segments below `prefix` whose names sort after `after`. */
export async function* listSegments(
  store: Pick<BackupStoreClient, 'list'>,
  prefix: string,
  after: string | undefined,
  signal: AbortSignal,
): AsyncGenerator<ListedSegment, void, undefined> {
  for await (const { name, modifiedAtMs } of store.list(prefix, signal, after)) {
    const segment = name > (after ?? '') && name.startsWith(prefix) ? readSegmentName(name) : undefined;
    if (segment !== undefined) {
      yield { ...segment, storedAtMs: modifiedAtMs };
    }
  }
}

/** Returns the value of `after` at which a listing starts with the object `name`. */
export function justBefore(name: string): string {
  return name.slice(0, -1);
}

/** Returns the objects of a run. They leave a gap if objects were deleted since the run was listed. */
export async function expandRun(
  store: Pick<BackupStoreClient, 'list'>,
  run: Segment,
  signal: AbortSignal,
): Promise<readonly Segment[]> {
  if (run.count === undefined) {
    return [run];
  }
  const directory = run.name.replace(/([0-9]+\/[0-9]+\/)?[^/]+$/, '');
  const segments: Segment[] = [];
  for await (const segment of listSegments(store, directory, justBefore(run.name), signal)) {
    const isPart = segment.keyId === run.keyId && segment.first <= run.last;
    if (isPart) {
      segments.push(segment);
    }
    if (segment.first > run.last || (isPart && segment.last >= run.last)) {
      break;
    }
  }
  return segments;
}

/** Folds segments that arrive in the order of their names. */
export class RunFolder {
  readonly #runs: Segment[] = [];
  /** The position of the run that the next segment of each key can extend. */
  readonly #open = new Map<string | null, number>();
  readonly #newest: Segment[] = [];
  /** When the newest segment was stored, by the clock of the store. */
  storedAtMs = 0;

  /** @throws StoreError */
  add({ storedAtMs, ...segment }: ListedSegment): void {
    this.storedAtMs = Math.max(this.storedAtMs, storedAtMs);
    const oldest = this.#newest.push(segment) > NEWEST_SEGMENTS ? this.#newest.shift() : undefined;
    if (oldest !== undefined) {
      this.#fold(oldest);
    }
  }

  get segments(): readonly Segment[] {
    return [...this.#runs, ...this.#newest];
  }

  #fold(segment: Segment): void {
    const position = this.#open.get(segment.keyId) ?? -1;
    const run = this.#runs[position];
    if (run !== undefined && this.#canExtend(run, segment)) {
      const { last, lastSeenAtMs } = segment.last > run.last ? segment : run;
      const isLate = run.isLate || segment.isLate;
      this.#runs[position] = { ...run, last, lastSeenAtMs, isLate, count: (run.count ?? 1) + 1 };
      return;
    }
    if (this.#runs.length >= RUNS_MAX) {
      const message = `the changes before ${segment.name} have more than ${RUNS_MAX} gaps, which is too many to list; check whether a lifecycle rule or an incomplete copy has removed objects`;
      throw new StoreError('STORE_REFUSED', message);
    }
    this.#open.set(segment.keyId, this.#runs.push(segment) - 1);
  }

  #canExtend(run: Segment, next: Segment): boolean {
    const isAlike = run.isLate === next.isLate && next.lastSeenAtMs >= run.lastSeenAtMs - SKEW_MS_MAX;
    return (
      (run.count ?? 1) < RUN_SEGMENTS_MAX &&
      next.first <= run.last + 1n &&
      (isAlike || this.#runs.length > PRECISE_RUNS_MAX)
    );
  }
}
