/** Watches one member, and groups its changes into segments. */

import type { ChangesApi, WatchedChange } from '../../adapters/etcd/watch-changes-api.ts';
import { withAbortScope } from '../../runtime/abort-signals.ts';
import type { Clock } from '../../runtime/clock.ts';
import { FALLBACK_TTL_SECONDS, leaseIdsIn } from '../backup-format/lease-grants.ts';
import { CHECKPOINT_EVERY_MS, Checkpoints } from './change-timestamp-checkpoints.ts';
import { OpenSegment } from './pending-changes-buffer.ts';

export type FollowDeps = {
  readonly changes: ChangesApi;
  readonly clock: Pick<Clock, 'nowMs' | 'pause'>;
  /** The wall clock. */
  readonly wallMs: () => number;
  readonly maxLagMs: number;
  /** Stores a segment. The watch is not read in the meantime, and etcd retains new changes. */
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
export function followChanges(
  deps: FollowDeps,
  clientUrl: string,
  first: bigint,
  signal: AbortSignal,
): Promise<void> {
  return withAbortScope(signal, async (scope, stop) => {
    const follower = new Follower(deps, clientUrl, first);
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
      await follower.store();
    }
  });
}

class Follower {
  readonly #deps: FollowDeps;
  readonly #clientUrl: string;
  readonly #checkpoints = new Checkpoints();
  #received: bigint;
  #stored: bigint;
  #segment: OpenSegment | undefined;

  constructor(deps: FollowDeps, clientUrl: string, first: bigint) {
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
        await this.#onTimer();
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
      if (isFirst || this.#remainingMs() === 0) {
        due = timer();
      }
    }
  }

  async store(): Promise<void> {
    const segment = this.#segment;
    this.#segment = undefined;
    if (segment !== undefined) {
      await this.#deps.store(segment);
      this.#stored = segment.last;
      this.#confirm();
    }
  }

  #remainingMs(): number {
    return this.#segment?.remainingMs(this.#deps.maxLagMs, this.#deps.clock.nowMs()) ?? STALLED_MS;
  }

  async #onTimer(): Promise<void> {
    const missing = this.#received + 1n;
    if (
      this.#segment === undefined &&
      this.#checkpoints.hadReached(missing, this.#deps.clock.nowMs() - STALLED_MS / 2)
    ) {
      throw new Error(
        `the watch on ${this.#clientUrl} does not deliver revision ${missing}, although the cluster has already reached that revision`,
      );
    }
    await this.store();
  }

  /** Returns whether the change opened a segment. */
  async #receive({ revision, events }: WatchedChange, signal: AbortSignal): Promise<boolean> {
    const { changes, clock, wallMs } = this.#deps;
    if (revision !== this.#received + 1n) {
      throw new RevisionMissingError(this.#clientUrl, this.#received + 1n, revision);
    }
    const [seenAtMs, isLate] = [wallMs(), this.#checkpoints.isLate(revision, clock.nowMs())];
    if (this.#segment?.isLate === !isLate) {
      await this.store();
    }
    // Each segment has the TTLs of all its leases, so that a replay can start at any segment.
    const leases = await Promise.all(
      leaseIdsIn({ events })
        .filter((id) => this.#segment?.leases.has(id) !== true)
        .map(async (id) => ({
          id,
          ttlSeconds: (await changes.ttlOf(this.#clientUrl, id, signal)) ?? FALLBACK_TTL_SECONDS,
        })),
    );
    const change = { revision, seenAtMs, events, leases };
    const isFirst = this.#segment === undefined;
    this.#segment?.add(change);
    this.#segment ??= new OpenSegment(change, isLate, clock.nowMs());
    this.#received = revision;
    return isFirst;
  }

  #confirm(): void {
    const wallMs = this.#checkpoints.confirm(this.#stored);
    if (wallMs !== undefined) {
      this.#deps.onConfirmed(wallMs);
    }
  }
}
