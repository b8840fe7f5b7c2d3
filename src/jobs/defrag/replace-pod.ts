import { failureText } from '../../adapters/kube/api-call-outcome.ts';
import type { LiveObject, Pod } from '../../adapters/kube/kubernetes-models.ts';
import type { ObjectName, PodEvictor, RecordClient } from '../../adapters/kube/object-client-interface.ts';
import { POD } from '../../adapters/kube/resource-type.ts';
import { pause } from '../../runtime/abort-signals.ts';

type PodReplacement =
  | { readonly kind: 'replaced' }
  /** `why` is a clause. */
  | { readonly kind: 'refused-for-now' | 'refused' | 'not-ready'; readonly why: string };

const POLL_MS = 1_000;

/** The response to an eviction that a PodDisruptionBudget blocks because another member is unavailable. */
const TOO_MANY_REQUESTS = 429;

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
    const isPermanent = eviction.kind === 'refused' && eviction.status !== TOO_MANY_REQUESTS;
    return { kind: isPermanent ? 'refused' : 'refused-for-now', why: failureText(eviction) };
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

function isReady({ status }: LiveObject<Pod>): boolean {
  return status?.conditions?.some((each) => each.type === 'Ready' && each.status === 'True') === true;
}
