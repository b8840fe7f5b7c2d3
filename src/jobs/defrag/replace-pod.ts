/** Has Kubernetes replace the Pod of a member: it hands over and goes as for a drain, and its clients are served elsewhere. */
import * as v from 'valibot';
import type { LiveObject } from '../../adapters/kube/kube-object.ts';
import type { ObjectName, PodEvictor, RecordKeeper } from '../../adapters/kube/object-api.ts';
import { failureText } from '../../adapters/kube/outcome.ts';
import { POD } from '../../adapters/kube/resource-type.ts';
import { pause } from '../../runtime/abort.ts';

type PodReplacement =
  | { readonly kind: 'replaced' }
  /** `why`: a clause. */
  | { readonly kind: 'refused-for-now' | 'refused' | 'still-away'; readonly why: string };

const LOOK_AGAIN_MS = 1_000;
/** What a PodDisruptionBudget answers while another member is away. */
const TOO_MANY_REQUESTS = 429;

const readySchema = v.object({
  status: v.object({
    conditions: v.array(v.object({ type: v.string(), status: v.string() })),
  }),
});

/** Ends once the next Pod of that name is ready, or `waitMsMax` after this one was asked to go. */
export async function replacePod(
  api: PodEvictor & Pick<RecordKeeper, 'read'>,
  pod: ObjectName,
  waitMsMax: number,
  signal: AbortSignal,
): Promise<PodReplacement> {
  const before = await api.read(POD, pod, signal);
  if (before.kind !== 'done') {
    return { kind: 'refused-for-now', why: failureText(before) };
  }
  const { uid } = before.value.metadata;
  const asked = await api.evict(pod, uid, signal);
  if (asked.kind !== 'done') {
    const isLasting = asked.kind === 'refused' && asked.status !== TOO_MANY_REQUESTS;
    return { kind: isLasting ? 'refused' : 'refused-for-now', why: failureText(asked) };
  }
  const sinceMs = performance.now();
  while (performance.now() - sinceMs < waitMsMax) {
    await pause(LOOK_AGAIN_MS, signal);
    signal.throwIfAborted();
    const now = await api.read(POD, pod, signal);
    if (now.kind === 'done' && now.value.metadata.uid !== uid && isReady(now.value)) {
      return { kind: 'replaced' };
    }
  }
  return { kind: 'still-away', why: `the new Pod ${pod.name} is not ready` };
}

function isReady(pod: LiveObject): boolean {
  return (
    v.is(readySchema, pod) &&
    pod.status.conditions.some(({ type, status }) => type === 'Ready' && status === 'True')
  );
}
