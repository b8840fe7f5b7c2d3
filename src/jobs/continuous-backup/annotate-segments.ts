/**
 * Adds to a segment what a watch does not show: the TTLs of its leases, which leases have begun and ended, and etcd's
 * hash of the keys. A failed request never keeps a segment from being stored.
 */

import type { HashKv, MaintenanceApi } from '../../adapters/etcd/member-api.ts';
import type { ChangesApi, WatchedChange } from '../../adapters/etcd/watch-changes-api.ts';
import { withAbortScope } from '../../runtime/abort-signals.ts';
import type { Clock } from '../../runtime/clock.ts';
import {
  type Change,
  type ChangeNotes,
  encodeEvents,
  keyTextOf,
  type StoredLease,
  withNotes,
} from '../backup-format/change-segment-codec.ts';

export type AnnotatorDeps = {
  readonly changes: Pick<ChangesApi, 'ttlOf' | 'leasesOf'>;
  readonly maintenance: Pick<MaintenanceApi, 'hashKv'>;
  readonly clock: Pick<Clock, 'nowMs' | 'pause'>;
  readonly maxLagMs: number;
  /** Defaults to true. A hash blocks its member, so it is worth its cost only if restore tests compare it. */
  readonly recordsHashes?: boolean;
};

/** The TTL of a lease that ended right after its use, before the real TTL could be read. */
const BRIEF_LEASE_SECONDS = 60n;

/** A client can grant an ended lease again with another TTL, so a TTL is read again after this time at the latest. */
const TTL_CACHE_MS = 5 * 60_000;
const LOOKUPS_AT_ONCE = 8;
/** Without a limit, the archive would never catch up with clients that grant leases faster than it reads them. */
const BACKLOG_WAITING_MS_MAX = 15_000;
/** The share of `maxLag` for which a segment waits for its notes, within limits. Storing the changes matters more. */
const WAITING_SHARE = 0.15;
const WAITING_MS_MIN = 150;
const WAITING_MS_MAX = 2_000;
/** The leases without keys that one segment introduces. The others follow in later segments. */
const NEW_LEASES_MAX = 256;
/** Limits each collection of leases and keys. Forgetting a lease costs another request, and nothing else. */
const ENTRIES_MAX = 100_000;
const KEYS_MAX = 20_000;

/** The shares of time that the member spends on listing leases and on hashing, and the initial allowance for each. */
const LISTING_SHARE = 0.02;
const HASHING_SHARE = 0.002;
const BURST_MS = 500;

/** A lookup outlives a watch that ends, because the received changes are still stored. The call has its own deadline. */
const NEVER = new AbortController().signal;

/** Undefined if the member did not respond, and null if the lease is gone. */
type Ttl = bigint | null | undefined;

export class SegmentAnnotator {
  readonly #deps: AnnotatorDeps;
  readonly #clientUrl: string;
  readonly #ttls = new Map<bigint, { readonly seconds: bigint; validUntilMs: number }>();
  /** The leases whose TTL is being read or waits for its turn, and the latter in order. */
  readonly #lookups = new Map<bigint, PromiseWithResolvers<Ttl>>();
  #queue: bigint[] = [];
  #workers = 0;
  #waitedMs = 0;
  /** The leases of recently written keys. The deletion of such a key can be the end of its lease. */
  readonly #keys = new Map<string, bigint>();
  /** The leases that a replay of the stored segments can have. Undefined until a segment has listed all leases. */
  #announced: Set<bigint> | undefined;
  #hasTooManyLeases = false;
  #hash: HashKv | undefined;
  readonly #listing: TimeBudget;
  readonly #hashing: TimeBudget;

  constructor(deps: AnnotatorDeps, clientUrl: string) {
    this.#deps = deps;
    this.#clientUrl = clientUrl;
    this.#listing = new TimeBudget(deps.clock, LISTING_SHARE);
    this.#hashing = new TimeBudget(deps.clock, HASHING_SHARE);
  }

  /** Notes the leases of a change. Each segment has the TTLs of all its leases, so that a replay can start anywhere. */
  async observe(segment: OpenSegment, { revision, events }: WatchedChange): Promise<void> {
    for (const event of events) {
      if (event.kind === 'delete') {
        this.#forgetLeaseOf(event.key, segment);
      } else if (event.lease !== 0n) {
        setBounded(this.#keys, keyTextOf(event.key), event.lease, KEYS_MAX);
        if (segment.leases.get(event.lease) !== 'current') {
          this.#mention(segment, revision, event.lease);
        }
      }
    }
    // A backlog arrives faster than its TTLs can be read. It is late anyway, so it waits for them for a while.
    if (segment.isLate && this.#queue.length > LOOKUPS_AT_ONCE && this.#waitedMs < BACKLOG_WAITING_MS_MAX) {
      const startedMs = this.#deps.clock.nowMs();
      await this.#lookups.get(this.#queue[0] ?? 0n)?.promise;
      this.#waitedMs += this.#deps.clock.nowMs() - startedMs;
    }
  }

  /** Completes the notes of a segment that gets no more changes. Never rejects. */
  async complete(segment: OpenSegment, signal: AbortSignal): Promise<void> {
    const { clock, maxLagMs } = this.#deps;
    // The member's present state says nothing about the time of a late segment.
    const isCurrent = !segment.isLate && !signal.aborted;
    this.#announced = isCurrent ? this.#announced : undefined;
    const notes = Promise.all(
      isCurrent ? [this.#noteLiveLeases(segment, signal), this.#readHash(signal)] : [],
    );
    await withAbortScope(NEVER, (scope, stop) =>
      Promise.race([
        notes.then(() => Promise.all(segment.lookups)),
        clock.pause(Math.min(WAITING_MS_MAX, Math.max(WAITING_MS_MIN, maxLagMs * WAITING_SHARE)), scope),
      ]).finally(stop),
    );
    // A hash goes into the first segment that reaches its revision.
    if (this.#hash !== undefined && this.#hash.revision <= segment.last) {
      segment.notesOf(segment.last).hash = this.#hash;
      this.#hash = undefined;
    }
    segment.isComplete = true;
  }

  #forgetLeaseOf(key: Uint8Array, segment: OpenSegment): void {
    const lease = this.#keys.size === 0 ? undefined : this.#keys.get(keyTextOf(key));
    if (lease !== undefined) {
      this.#keys.delete(keyTextOf(key));
      segment.leases.set(lease, 'outdated');
      Object.assign(this.#ttls.get(lease) ?? {}, { validUntilMs: 0 });
    }
  }

  #mention(segment: OpenSegment, revision: bigint, id: bigint): void {
    segment.leases.set(id, 'current');
    const cached = this.#ttls.get(id);
    const notes = segment.notesOf(revision);
    const lease = { id, ttlSeconds: cached?.seconds ?? 0n };
    notes.leases.push(lease);
    if (cached !== undefined && cached.validUntilMs > this.#deps.clock.nowMs()) {
      return;
    }
    const note = (ttl: Ttl): void => {
      if (segment.isComplete) {
        // The next listing of the leases mentions this one again.
        this.#announced?.delete(id);
        return;
      }
      lease.ttlSeconds =
        ttl ?? (lease.ttlSeconds || (ttl === null && !segment.isLate ? BRIEF_LEASE_SECONDS : 0n));
      notes.endedLeases.push(...(ttl === null ? [id] : []));
    };
    segment.lookups.push(this.#lookUp(id).then(note));
  }

  async #lookUp(id: bigint): Promise<Ttl> {
    if (!this.#lookups.has(id) && this.#lookups.size < KEYS_MAX) {
      this.#lookups.set(id, Promise.withResolvers());
      this.#queue.push(id);
    }
    const lookup = this.#lookups.get(id);
    if (this.#workers < LOOKUPS_AT_ONCE) {
      void this.#work();
    }
    return lookup?.promise;
  }

  async #work(): Promise<void> {
    const { changes, clock } = this.#deps;
    this.#workers += 1;
    for (let id = this.#queue.shift(); id !== undefined; id = this.#queue.shift()) {
      const ttl = await changes.ttlOf(this.#clientUrl, id, NEVER).then(
        (seconds) => seconds ?? null,
        () => undefined,
      );
      if (typeof ttl === 'bigint') {
        const validUntilMs = clock.nowMs() + Math.min(TTL_CACHE_MS, Number(ttl) * 1_000);
        setBounded(this.#ttls, id, { seconds: ttl, validUntilMs }, ENTRIES_MAX);
      }
      this.#lookups.get(id)?.resolve(ttl);
      this.#lookups.delete(id);
    }
    this.#workers -= 1;
  }

  /** Drops the lookups that have not started. */
  close(): void {
    this.#queue = [];
  }

  async #noteLiveLeases(segment: OpenSegment, signal: AbortSignal): Promise<void> {
    const announced = (this.#announced?.size ?? 0) > 2 * ENTRIES_MAX ? undefined : this.#announced;
    this.#announced = announced;
    for (const id of segment.leases.keys()) {
      announced?.add(id);
    }
    const list = () => this.#deps.changes.leasesOf(this.#clientUrl, signal).catch(() => undefined);
    const listed = this.#hasTooManyLeases ? undefined : await this.#listing.spend(list);
    this.#hasTooManyLeases ||= (listed?.length ?? 0) > ENTRIES_MAX;
    if (listed === undefined || this.#hasTooManyLeases || segment.isComplete) {
      return;
    }
    const live = new Set(listed);
    const ended = [...(announced ?? [])].filter((id) => !live.has(id));
    Object.assign(segment.notesOf(segment.last), announced === undefined ? { liveLeases: listed } : {});
    for (const id of ended) {
      segment.notesOf(segment.last).endedLeases.push(id);
      this.#ttls.delete(id);
    }
    this.#announced = live;
    // The TTL can also be known from the next segment, which is already open.
    const isIntroduced = (id: bigint): boolean => this.#ttls.has(id) && announced?.has(id) !== false;
    const fresh = listed.filter((id) => !segment.leases.has(id) && !isIntroduced(id));
    for (const id of fresh.slice(0, Math.max(0, NEW_LEASES_MAX - this.#queue.length))) {
      this.#mention(segment, segment.last, id);
    }
  }

  /** Asks for the latest revision. For a revision at which it has compacted, etcd returns a different kind of hash. */
  async #readHash(signal: AbortSignal): Promise<void> {
    const { maintenance, recordsHashes = true } = this.#deps;
    const hash = () => maintenance.hashKv(this.#clientUrl, 0n, signal);
    const answer = recordsHashes && this.#hash === undefined ? await this.#hashing.spend(hash) : undefined;
    this.#hash = answer?.kind === 'answered' ? answer.value : this.#hash;
  }
}

/** Drops all entries at the limit. Dropping only the oldest would make each later insertion scan the deleted slots. */
function setBounded<K, V>(map: Map<K, V>, key: K, value: V, sizeMax: number): void {
  if (map.size >= sizeMax) {
    map.clear();
  }
  map.set(key, value);
}

/** Limits a kind of request to a share of the time, so that its frequency adapts to the size of the data. */
class TimeBudget {
  readonly #clock: Pick<Clock, 'nowMs'>;
  readonly #share: number;
  /** When the time that was spent so far has been earned. */
  #paidAtMs = -Infinity;
  #isBusy = false;

  constructor(clock: Pick<Clock, 'nowMs'>, share: number) {
    this.#clock = clock;
    this.#share = share;
  }

  /** Runs `work` unless the budget is exhausted, or earlier work is still running. */
  async spend<T>(work: () => Promise<T>): Promise<T | undefined> {
    const startedMs = this.#clock.nowMs();
    if (this.#isBusy || this.#paidAtMs - startedMs > BURST_MS / this.#share) {
      return undefined;
    }
    this.#isBusy = true;
    try {
      return await work();
    } finally {
      this.#paidAtMs = Math.max(this.#paidAtMs, startedMs) + (this.#clock.nowMs() - startedMs) / this.#share;
      this.#isBusy = false;
    }
  }
}

/**
 * Pending changes are held in memory, and are watched again if the Pod is lost. A single revision can exceed this size.
 */
const SEGMENT_BYTES_MAX = 8 * 1_024 ** 2;
/** The memory of a pending change in addition to its content. */
const CHANGE_OVERHEAD_BYTES = 200;
/** The fraction of the maximum lag that is spent collecting changes. The rest is reserved for the upload. */
const COLLECTING_SHARE = 0.5;
/** A backlog is overdue already, and its segments take longer to complete. */
const LATE_COLLECTING_SHARE = 0.25;

type OpenNotes = {
  leases: StoredLease[];
  endedLeases: bigint[];
  liveLeases?: readonly bigint[];
  hash?: NonNullable<Change['hash']>;
};

type ReceivedChange = Omit<Change, keyof ChangeNotes>;

/** Complete revisions that were received but are not stored yet. */
export class OpenSegment {
  readonly first: bigint;
  readonly openedAtMs: number;
  /** See `Segment`. */
  readonly isLate: boolean;
  /** The leases that this segment mentions. A TTL is outdated if the lease may have been granted again. */
  readonly leases = new Map<bigint, 'current' | 'outdated'>();
  /** The requests to etcd whose results become notes. */
  readonly lookups: Promise<unknown>[] = [];
  readonly #changes: Uint8Array[] = [];
  readonly #notes = new Map<bigint, OpenNotes>();
  /** Set when the notes are final. */
  isComplete = false;
  #lastSeenAtMs = 0;
  #bytes = 0;

  /** `nowMs` comes from the monotonic clock, as in `remainingMs`. */
  constructor(first: bigint, isLate: boolean, nowMs: number) {
    this.isLate = isLate;
    this.first = first;
    this.openedAtMs = nowMs;
  }

  get last(): bigint {
    return this.first + BigInt(this.#changes.length - 1);
  }

  get lastSeenAtMs(): number {
    return this.#lastSeenAtMs;
  }

  get bytes(): number {
    return this.#bytes;
  }

  add(change: ReceivedChange): void {
    const encoded = encodeEvents(change);
    this.#changes.push(encoded);
    this.#bytes += encoded.length;
    this.#lastSeenAtMs = change.seenAtMs;
  }

  notesOf(revision: bigint): OpenNotes {
    const notes = this.#notes.get(revision) ?? { leases: [], endedLeases: [] };
    this.#notes.set(revision, notes);
    return notes;
  }

  *encoded(): Generator<Uint8Array> {
    for (const [index, events] of this.#changes.entries()) {
      yield withNotes(events, this.#notes.get(this.first + BigInt(index)));
    }
  }

  /** Returns how long the segment can wait for more changes, or 0 if it must be stored now. */
  remainingMs(maxLagMs: number, nowMs: number): number {
    return this.#bytes + this.#changes.length * CHANGE_OVERHEAD_BYTES >= SEGMENT_BYTES_MAX
      ? 0
      : Math.max(
          0,
          this.openedAtMs + maxLagMs * (this.isLate ? LATE_COLLECTING_SHARE : COLLECTING_SHARE) - nowMs,
        );
  }
}
