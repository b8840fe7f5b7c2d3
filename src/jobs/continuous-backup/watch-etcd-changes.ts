/** Watches one member, and groups its changes into segments. */

import type { ChangesApi, WatchedChange } from '../../adapters/etcd/watch-changes-api.ts';
import { withAbortScope } from '../../runtime/abort-signals.ts';
import { type AnnotatorDeps, OpenSegment, SegmentAnnotator } from './annotate-segments.ts';

export type FollowDeps = AnnotatorDeps & {
  readonly changes: ChangesApi;
  /** The wall clock. */
  readonly wallMs: () => number;
  /** Stores a segment. Meanwhile, the next segment fills up. After that, etcd retains new changes. */
  readonly store: (segment: OpenSegment) => Promise<void>;
  /** Called with a time up to which every change is stored. */
  readonly onConfirmed: (wallMs: number) => void;
};

/** A revision did not arrive, although etcd numbers revisions without gaps. */
export class RevisionMissingError extends Error {
  readonly code = 'REVISION_MISSING';

  constructor(clientUrl: string, expected: bigint, received: bigint) {
    super(`${clientUrl} sent revision ${received} instead of ${expected}`);
  }
}

/** A watch that does not deliver existing revisions for this long is reopened. */
const STALLED_MS = 60_000;

/** Stores every revision from `first` on until `signal` fires. Received changes are stored before it returns or throws. */
export function watchEtcdChanges(
  deps: FollowDeps,
  clientUrl: string,
  first: bigint,
  signal: AbortSignal,
): Promise<void> {
  return withAbortScope(signal, async (scope, stop) => {
    const follower = new Follower(deps, clientUrl, first, stop);
    try {
      await follower.checkpoint(scope);
      follower.checkpointPeriodically(scope).catch(stop);
      await follower.follow(scope);
    } catch (error) {
      if (!signal.aborted) {
        throw scope.aborted ? scope.reason : error;
      }
    } finally {
      stop();
      await follower.finish(scope);
    }
  });
}

class Follower {
  readonly #deps: FollowDeps;
  readonly #clientUrl: string;
  readonly #checkpoints = new Checkpoints();
  readonly #annotator: SegmentAnnotator;
  readonly #onFailure: (error: unknown) => void;
  #received: bigint;
  #stored: bigint;
  #segment: OpenSegment | undefined;
  /** Settles when the closed segments are stored. */
  #storing = Promise.resolve();

  constructor(deps: FollowDeps, clientUrl: string, first: bigint, onFailure: (error: unknown) => void) {
    this.#annotator = new SegmentAnnotator(deps, clientUrl);
    this.#onFailure = onFailure;
    this.#deps = deps;
    this.#clientUrl = clientUrl;
    this.#received = first - 1n;
    this.#stored = first - 1n;
  }

  /**
   * Records a checkpoint. Fails if the member is partitioned from its cluster, which the watch alone would not detect.
   */
  async checkpoint(signal: AbortSignal): Promise<void> {
    const { changes, clock, wallMs } = this.#deps;
    const [received, requestedAt] = [this.#received, { atMs: clock.nowMs(), wallMs: wallMs() }];
    const revision = await changes.revisionOf(this.#clientUrl, signal);
    if (revision < received) {
      throw new Error(
        `the cluster went back from revision ${received} to ${revision} while the continuous backup was watching for changes`,
      );
    }
    this.#checkpoints.add({ revision, ...requestedAt });
    this.#confirm();
  }

  async checkpointPeriodically(signal: AbortSignal): Promise<never> {
    for (;;) {
      await this.#deps.clock.pause(CHECKPOINT_EVERY_MS, signal);
      signal.throwIfAborted();
      await this.checkpoint(signal);
    }
  }

  async follow(signal: AbortSignal): Promise<never> {
    const { changes, clock } = this.#deps;
    const stream = changes.changes(this.#clientUrl, this.#received + 1n, signal)[Symbol.asyncIterator]();
    // One timer serves many changes, because a timer for each would cost more than the rest of this loop.
    const timer = (): Promise<undefined> => clock.pause(this.#remainingMs(), signal).then(() => undefined);
    let due = timer();
    let nextChange = stream.next();

    for (;;) {
      const next = await Promise.race([due, nextChange]);
      signal.throwIfAborted();
      if (next === undefined) {
        await this.#onTimer(signal);
        due = timer();
        continue;
      }

      if (next.done === true) {
        throw new Error(`${this.#clientUrl} closed the watch`);
      }
      nextChange = stream.next();
      // The rejection is handled when the promise is awaited, which may be after another failure.
      nextChange.catch(() => undefined);
      const isFirst = await this.#receive(next.value, signal);
      // While changes are waiting, they win every race against the timer.
      if (this.#remainingMs() === 0) {
        await this.#closeSegment(signal);
      } else if (isFirst) {
        due = timer();
      }
    }
  }

  /** Stores everything that was received. */
  async finish(signal: AbortSignal): Promise<void> {
    try {
      await this.#closeSegment(signal);
      await this.#storing;
    } finally {
      this.#annotator.close();
    }
  }

  /** Waits until the previous segment is stored, and starts storing the open segment. */
  async #closeSegment(signal: AbortSignal): Promise<void> {
    await this.#storing;
    const segment = this.#segment;
    this.#segment = undefined;
    if (segment !== undefined) {
      this.#storing = this.#store(segment, signal);
      this.#storing.catch(this.#onFailure);
    }
  }

  async #store(segment: OpenSegment, signal: AbortSignal): Promise<void> {
    await this.#annotator.complete(segment, signal);
    await this.#deps.store(segment);
    this.#stored = segment.last;
    this.#confirm();
  }

  #remainingMs(): number {
    return this.#segment?.remainingMs(this.#deps.maxLagMs, this.#deps.clock.nowMs()) ?? STALLED_MS;
  }

  async #onTimer(signal: AbortSignal): Promise<void> {
    const missing = this.#received + 1n;
    if (
      this.#segment === undefined &&
      this.#checkpoints.hadReached(missing, this.#deps.clock.nowMs() - STALLED_MS / 2)
    ) {
      throw new Error(
        `the watch on ${this.#clientUrl} does not deliver revision ${missing}, although the cluster has already reached that revision`,
      );
    }
    await this.#closeSegment(signal);
  }

  /** Returns whether the change opened a segment. */
  async #receive(change: WatchedChange, signal: AbortSignal): Promise<boolean> {
    const { revision, events } = change;
    const { clock, wallMs } = this.#deps;
    if (revision !== this.#received + 1n) {
      throw new RevisionMissingError(this.#clientUrl, this.#received + 1n, revision);
    }
    const [seenAtMs, isLate] = [wallMs(), this.#checkpoints.isLate(revision, clock.nowMs())];
    if (this.#segment?.isLate === !isLate) {
      await this.#closeSegment(signal);
    }
    const isFirst = this.#segment === undefined;
    this.#segment ??= new OpenSegment(revision, isLate, clock.nowMs());
    this.#segment.add({ revision, seenAtMs, events });
    this.#received = revision;
    await this.#annotator.observe(this.#segment, change);
    return isFirst;
  }

  #confirm(): void {
    const wallMs = this.#checkpoints.confirm(this.#stored);
    if (wallMs !== undefined) {
      this.#deps.onConfirmed(wallMs);
    }
  }
}

/**
 * etcd does not record when a change was made, so the archive timestamps each change on arrival. Checkpoints show
 * whether that timestamp can be trusted. A checkpoint is a revision that a quorum confirmed at a known time.
 */
type Checkpoint = {
  readonly revision: bigint;
  /**
   * When the archive sent the request, on the monotonic clock and on the wall clock. All later revisions were created
   * after this time.
   */
  readonly atMs: number;
  readonly wallMs: number;
};

const CHECKPOINT_EVERY_MS = 1_000;

/** A change that may be older than this when it arrives counts as late. */
const DATING_ERROR_MS_MAX = 3_000;

/** Checkpoints accumulate only while nothing can be stored. */
const CHECKPOINTS_MAX = 1_000;

class Checkpoints {
  /** Ordered by revision. */
  #list: Checkpoint[] = [];

  add(checkpoint: Checkpoint): void {
    const older = this.#list.filter(({ revision }) => revision < checkpoint.revision);
    this.#list = [...older.slice(0, CHECKPOINTS_MAX), checkpoint];
  }

  isLate(revision: bigint, nowMs: number): boolean {
    const before = this.#list.findLast((each) => each.revision < revision);
    return before === undefined || nowMs - before.atMs > DATING_ERROR_MS_MAX;
  }

  /** Returns whether the cluster had already reached `revision` at `atMs`. */
  hadReached(revision: bigint, atMs: number): boolean {
    return this.#list.some((each) => each.revision >= revision && each.atMs <= atMs);
  }

  /** Returns the last time at which the cluster had nothing newer than `stored`, and discards older checkpoints. */
  confirm(stored: bigint): number | undefined {
    const index = this.#list.findLastIndex(({ revision }) => revision <= stored);
    const confirmed = this.#list[index];
    this.#list = this.#list.slice(Math.max(0, index));
    return confirmed?.wallMs;
  }
}
