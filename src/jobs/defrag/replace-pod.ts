import { failureText, isRejection } from '../../adapters/kube/api-call-outcome.ts';
import type { LiveObject, Pod } from '../../adapters/kube/kubernetes-models.ts';
import type { ObjectName, PodEvictor, RecordClient } from '../../adapters/kube/object-client-interface.ts';
import { POD } from '../../adapters/kube/resource-type.ts';
import { whyReplacementMayNotStart } from '../../cluster/take-down-member.ts';
import { ETCD_CONTAINER } from '../../resources/etcd-container.ts';
import { STATEFUL_SET } from '../../resources/kubernetes-resource-kinds.ts';
import { readPod, readStatefulSet } from '../../resources/read/parse-kubernetes-objects.ts';
import { pause } from '../../runtime/abort-signals.ts';

type PodReplacement =
  | { readonly kind: 'replaced' }
  /** `why` is a clause. */
  | { readonly kind: 'refused-for-now' | 'refused' | 'not-ready'; readonly why: string };

const POLL_MS = 1_000;

/**
 * Evicts the Pod of a member so that Kubernetes replaces it. As in a node drain, the member transfers leadership before
 * it stops, and other members serve its clients. Resolves when the new Pod is ready or
 * `waitMsMax` after the eviction.
 */
export async function replacePod(
  api: PodEvictor & Pick<RecordClient, 'read'>,
  pod: ObjectName,
  waitMsMax: number,
  signal: AbortSignal,
): Promise<PodReplacement> {
  const before = await api.read(POD, pod, signal);
  if (before.kind !== 'done') {
    return { kind: 'refused-for-now', why: failureText(before) };
  }
  const { uid } = before.value.metadata;
  const eviction = await api.evict(pod, uid, signal);
  if (eviction.kind !== 'done') {
    // A PodDisruptionBudget blocks an eviction with 429 while another member is unavailable.
    return { kind: isRejection(eviction) ? 'refused' : 'refused-for-now', why: failureText(eviction) };
  }
  const sinceMs = performance.now();
  while (performance.now() - sinceMs < waitMsMax) {
    await pause(POLL_MS, signal);
    signal.throwIfAborted();
    const current = await api.read(POD, pod, signal);
    if (current.kind === 'done' && current.value.metadata.uid !== uid && isReady(current.value)) {
      return { kind: 'replaced' };
    }
  }
  return { kind: 'not-ready', why: `the new Pod ${pod.name} is not ready` };
}

/** Returns why an evicted member might not come back, as a clause. */
export async function checkReplacement(
  api: Pick<RecordClient, 'read'>,
  { cluster, namespace }: { readonly cluster: string; readonly namespace: string },
  members: readonly string[],
  signal: AbortSignal,
): Promise<string | undefined> {
  const set = await api.read(STATEFUL_SET, { namespace, name: cluster }, signal);
  if (set.kind !== 'done') {
    return `the StatefulSet cannot be read (${failureText(set)})`;
  }
  const found = await Promise.all(members.map((name) => api.read(POD, { namespace, name }, signal)));
  const parts = { cluster, claims: '', etcdContainer: ETCD_CONTAINER };
  const pods = found.flatMap((pod) => (pod.kind === 'done' ? readPod(pod.value, parts) : undefined) ?? []);
  return pods.length < members.length || pods.some(({ deleting }) => deleting)
    ? 'another Pod is being replaced'
    : whyReplacementMayNotStart({ statefulSet: readStatefulSet(set.value), pods }, false);
}

function isReady({ status }: LiveObject<Pod>): boolean {
  return status?.conditions?.some((each) => each.type === 'Ready' && each.status === 'True') === true;
}
