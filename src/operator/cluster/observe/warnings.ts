/** Warnings of Kubernetes about objects that are stuck, from their Events. */
import { EVENT } from '../../../adapters/controller-runtime/events/event-record.ts';
import type { ObjectReader } from '../../../adapters/kube/object-api.ts';
import type { PodProblem } from '../../../resources/read/observed-cluster.ts';
import { readEvent } from '../../../resources/read/read-event.ts';
import type { Clock } from '../../../runtime/clock.ts';
import type { Suspect } from './suspects.ts';

/**
 * Events of a stuck object are read again after half the time that it has been stuck: often at first, then seldom.
 */
const LOOK_MS_MIN = 2_000;
const LOOK_MS_MAX = 30_000;
/** Kubernetes may have written the Event a moment before the operator saw that the object is stuck. */
const WARNED_BEFORE_MS_MAX = 5_000;
/** Of one object; Kubernetes counts those that say the same as one. */
const EVENTS_MAX = 100;

/**
 * Probes fail while etcd waits, restarts are in the container's own status, and that a volume is tried to be made again
 * does not tell whether it works.
 */
const NO_NEWS: ReadonlySet<string> = new Set(['Unhealthy', 'BackOff', 'ProbeWarning', 'Provisioning']);
type Looked = {
  /** When the cluster first had a stuck object, on the monotonic clock. */
  readonly sinceMs: number;
  readonly dueMs: number;
  readonly problems: ReadonlyMap<string, PodProblem>;
};

export class Warnings {
  readonly #reader: Pick<ObjectReader, 'list'>;
  readonly #clock: Clock;
  /** By cluster. */
  readonly #looked = new Map<string, Looked>();
  /** When nothing was stuck last, on the monotonic clock, by cluster. What was said before that is over. */
  readonly #clearMs = new Map<string, number>();

  constructor(reader: Pick<ObjectReader, 'list'>, clock: Clock) {
    this.#reader = reader;
    this.#clock = clock;
  }

  /** The last warning about the object with this UID. */
  of(cluster: string, uid: string): PodProblem | undefined {
    return this.#looked.get(cluster)?.problems.get(uid);
  }

  /** Reads the Events of the suspects of `cluster`, unless that was done a moment ago. @returns when to look again */
  async lookUp(
    cluster: string,
    namespace: string,
    suspects: readonly Suspect[],
    signal: AbortSignal,
  ): Promise<{ readonly againAfterMs: number | undefined }> {
    const before = this.#looked.get(cluster);
    const nowMs = this.#clock.nowMs();
    if (suspects.length === 0) {
      this.#looked.delete(cluster);
      this.#clearMs.set(cluster, nowMs);
      return { againAfterMs: undefined };
    }
    if (before !== undefined && nowMs < before.dueMs) {
      return { againAfterMs: before.dueMs - nowMs };
    }
    const sinceMs = before?.sinceMs ?? nowMs;
    const stuckMs = nowMs - sinceMs;
    const clearMs = this.#clearMs.get(cluster) ?? Number.NEGATIVE_INFINITY;
    const oldestMs = Date.parse(this.#clock.timestamp()) - (nowMs - clearMs) - WARNED_BEFORE_MS_MAX;
    const found = await Promise.all(
      suspects.map(async ({ uid }) => [uid, await this.#newest(namespace, uid, oldestMs, signal)] as const),
    );
    const againAfterMs = Math.min(LOOK_MS_MAX, Math.max(LOOK_MS_MIN, stuckMs / 2));
    const problems = new Map(
      found.flatMap(([uid, problem]) => (problem === undefined ? [] : [[uid, problem]])),
    );
    this.#looked.set(cluster, { sinceMs, dueMs: nowMs + againAfterMs, problems });
    return { againAfterMs };
  }

  /** For a cluster that is gone. */
  forget(cluster: string): void {
    this.#looked.delete(cluster);
    this.#clearMs.delete(cluster);
  }

  /** What was said last, unless whoever said it has gone on since. */
  async #newest(
    namespace: string,
    uid: string,
    oldestMs: number,
    signal: AbortSignal,
  ): Promise<PodProblem | undefined> {
    const fieldSelector = `involvedObject.uid=${uid}`;
    const page = await this.#reader.list(EVENT, { namespace, fieldSelector, limit: EVENTS_MAX }, signal);
    if (page.kind !== 'done') {
      return undefined;
    }
    const said = page.value.items
      .flatMap((item) => readEvent(item) ?? [])
      .filter(({ reason, atMs }) => !NO_NEWS.has(reason) && atMs >= oldestMs)
      .toSorted((a, b) => b.atMs - a.atMs || Number(b.isWarning) - Number(a.isWarning));
    const newest = said.find(
      (word, index) => word.isWarning && !said.slice(0, index).some(({ by }) => by === word.by),
    );
    return newest === undefined
      ? undefined
      : { reason: newest.reason, message: newest.message, warned: true };
  }
}
