/** Reads Kubernetes Events to find the warnings about stuck objects. */

import { EVENT } from '../../../adapters/controller-runtime/events/build-event-object.ts';
import type { KubeEvent } from '../../../adapters/kube/kubernetes-models.ts';
import { listAllPages } from '../../../adapters/kube/list-all-pages.ts';
import type { ObjectReader } from '../../../adapters/kube/object-client-interface.ts';
import type { ObservedCluster, PodProblem } from '../../../resources/read/observed-cluster.ts';
import { readEvent } from '../../../resources/read/read-event.ts';
import type { Clock } from '../../../runtime/clock.ts';

/** A stuck object whose Events may explain the cause. */
export type StuckObject = { readonly uid: string; readonly name: string };

type StuckObjects = {
  readonly stuck: readonly StuckObject[];
  /** When the next object counts as stuck unless it makes progress. Undefined if there is no such object. */
  readonly nextAtMs: number | undefined;
};

/**
 * On a node that already has the images, a Pod starts within this time. Until then, neither the Pod nor its PVC is
 * stuck.
 */
export const POD_STARTS_MS = 5_000;

/**
 * Returns the stuck objects whose Events should be read. Some problems appear only in Events: a quota that rejects a
 * StatefulSet's Pods, a StorageClass that does not exist, or a Secret or volume that cannot be mounted.
 */
export function findStuckObjects(observed: ObservedCluster): StuckObjects {
  const { statefulSet, pods, nowMs } = observed;
  const hanging = pods.filter(
    ({ etcdRuns, deleting, problem }) =>
      !etcdRuns && !deleting && (problem === undefined || problem.warned === true),
  );
  const waiting = [...claimWithoutVolume(observed), ...hanging];
  const lacksPods = statefulSet !== undefined && !statefulSet.deleting && pods.length < statefulSet.replicas;
  const isYoung = (object: { readonly createdAtMs: number }): boolean =>
    nowMs - object.createdAtMs <= POD_STARTS_MS;
  const nextMs = waiting.filter(isYoung).map(({ createdAtMs }) => createdAtMs);
  return {
    stuck: [
      ...(lacksPods ? [{ uid: statefulSet.uid, name: `StatefulSet ${statefulSet.name}` }] : []),
      ...waiting.filter((each) => !isYoung(each)).map(({ uid, name }) => ({ uid, name })),
    ],
    nextAtMs: nextMs.length === 0 ? undefined : Math.min(...nextMs) + POD_STARTS_MS + 1,
  };
}

/**
 * Returns the first unbound PVC that a Pod needs. The PVCs of a cluster are alike, so the first represents them all.
 */
function claimWithoutVolume({ statefulSet, pods, claims }: ObservedCluster): ObservedCluster['claims'] {
  const isAwaited = (ordinal: number): boolean =>
    ordinal < (statefulSet?.replicas ?? Number.POSITIVE_INFINITY) &&
    !pods.some((pod) => pod.ordinal === ordinal && pod.etcdRuns);
  return claims
    .filter(({ hasVolume, deleting, ordinal }) => !hasVolume && !deleting && isAwaited(ordinal))
    .slice(0, 1);
}

/** Events are polled at an interval of half the time that the object has been stuck, within these limits. */
const POLL_MS_MIN = 2_000;
const POLL_MS_MAX = 30_000;
/** A new object is not stuck yet, but can already have a warning. The rest covers a reconcile and rounded timestamps. */
const WARNED_BEFORE_MS_MAX = POD_STARTS_MS + 5_000;
/** One page is usually enough for an object, because Kubernetes merges identical Events into one. */
const EVENTS_PER_PAGE = 100;

/**
 * Event reasons that explain nothing: probes fail while etcd waits to start, restarts appear in the container status,
 * and another provisioning attempt does not show whether provisioning works.
 */
const IGNORED_REASONS: ReadonlySet<string> = new Set([
  'Unhealthy',
  'BackOff',
  'ProbeWarning',
  'Provisioning',
]);

/** The kubelet or the node authorizer has not seen a new Pod, a bound PVC, a Secret or a ConfigMap yet. */
const KUBELET_RACE = /no relationship found between node|: PVC is not bound|failed to sync \w+ cache/;

/** Such a race is common when a Pod starts, and the kubelet's retry succeeds. It is a problem only if it repeats. */
function isFirstRace({ message = '', count = 1, series }: KubeEvent): boolean {
  return KUBELET_RACE.test(message) && count <= 1 && series === undefined;
}

type Lookup = {
  /** When the owner first had a stuck object, on the monotonic clock. */
  readonly sinceMs: number;
  readonly dueMs: number;
  readonly problems: ReadonlyMap<string, PodProblem>;
};

/** The warnings about the stuck objects of one cluster or backup. */
export class Warnings {
  readonly #reader: Pick<ObjectReader, 'list'>;
  readonly #clock: Clock;
  #lookup: Lookup | undefined;
  /** When no object was last stuck, on the monotonic clock. Earlier warnings are obsolete. */
  #clearMs = Number.NEGATIVE_INFINITY;

  constructor(reader: Pick<ObjectReader, 'list'>, clock: Clock) {
    this.#reader = reader;
    this.#clock = clock;
  }

  /** Returns the last warning about the object with this UID. */
  of(uid: string): PodProblem | undefined {
    return this.#lookup?.problems.get(uid);
  }

  /**
   * Reads the Events of the stuck objects, unless the last lookup is still recent.
   *
   * @returns the delay until the next lookup
   */
  async lookUp(
    namespace: string,
    stuck: readonly StuckObject[],
    signal: AbortSignal,
  ): Promise<number | undefined> {
    const before = this.#lookup;
    const nowMs = this.#clock.nowMs();
    if (stuck.length === 0) {
      this.#lookup = undefined;
      this.#clearMs = nowMs;
      return undefined;
    }
    if (before !== undefined && nowMs < before.dueMs) {
      return before.dueMs - nowMs;
    }

    const sinceMs = before?.sinceMs ?? nowMs;
    const stuckMs = nowMs - sinceMs;
    const oldestMs = Date.parse(this.#clock.timestamp()) - (nowMs - this.#clearMs) - WARNED_BEFORE_MS_MAX;
    const found = await Promise.all(
      stuck.map(
        async ({ uid }) =>
          [uid, await readNewestWarning(this.#reader, namespace, uid, oldestMs, signal)] as const,
      ),
    );

    const pollMs = Math.min(POLL_MS_MAX, Math.max(POLL_MS_MIN, stuckMs / 2));
    const problems = new Map(
      found.flatMap(([uid, problem]) => (problem === undefined ? [] : [[uid, problem]])),
    );
    this.#lookup = { sinceMs, dueMs: nowMs + pollMs, problems };
    return pollMs;
  }
}

/** The StatefulSet controller records the Events about all Pods on their StatefulSet. */
function podNamedIn(message: string): string | undefined {
  return /\bPod (\S+) in StatefulSet /.exec(message)?.[1];
}

/** Returns the newest warning about an object, unless its component has recorded a later Event about the same subject. */
export async function readNewestWarning(
  reader: Pick<ObjectReader, 'list'>,
  namespace: string,
  uid: string,
  oldestMs: number,
  signal: AbortSignal,
): Promise<PodProblem | undefined> {
  const fieldSelector = `involvedObject.uid=${uid}`;
  const query = { namespace, fieldSelector, limit: EVENTS_PER_PAGE };
  const listed = await listAllPages(reader, EVENT, query, signal);
  if (listed.kind !== 'done') {
    return undefined;
  }
  const events = listed.value
    .filter((event) => !isFirstRace(event))
    .map(readEvent)
    .filter(({ reason, atMs }) => !IGNORED_REASONS.has(reason) && atMs >= oldestMs)
    .toSorted((a, b) => b.atMs - a.atMs || Number(b.isWarning) - Number(a.isWarning));
  const newest = events.find(
    ({ isWarning, by, message }, index) =>
      isWarning &&
      !events
        .slice(0, index)
        .some(
          (later) => later.by === by && [undefined, podNamedIn(later.message)].includes(podNamedIn(message)),
        ),
  );
  return newest === undefined ? undefined : { reason: newest.reason, message: newest.message, warned: true };
}
