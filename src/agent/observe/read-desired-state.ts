import type { Intent, Self } from '../../model/agent-observed-state.ts';
import { type Known, known, unknown } from '../../model/known-or-unknown-value.ts';
import { memberNameOf } from '../../model/member-names-and-urls.ts';
import type { SiblingPod } from '../../model/peer-pod-state.ts';
import type { Clock } from '../../runtime/clock.ts';
import type { KubernetesClient } from '../kubernetes/kubernetes-client-interface.ts';

type ReadIntentDeps = {
  readonly api: Pick<KubernetesClient, 'readStatefulSet' | 'readPod'>;
  readonly clock: Pick<Clock, 'nowMs'>;
  readonly self: Self;
};

/**
 * Reads this member's desired state from Kubernetes: the size of the StatefulSet, and whether its Pod is being deleted.
 */
export async function readDesiredState(
  { api, clock, self }: ReadIntentDeps,
  signal: AbortSignal,
): Promise<Known<Intent>> {
  const [set, pod] = await Promise.all([
    api.readStatefulSet(signal),
    api.readPod(memberNameOf(self.names, self.ordinal), signal),
  ]);
  if (!set.known || !pod.known) {
    return unknown(set.known ? (pod.known ? '' : pod.why) : set.why);
  }
  const ownPod = pod.value.kind === 'absent' ? null : ownPodOf(pod.value);
  const { uid: statefulSetUid, replicas, deleting: statefulSetDeleting, defrag } = set.value;
  const defragOptions = defrag === undefined ? {} : { defrag };
  return known({ statefulSetUid, replicas, statefulSetDeleting, ownPod, ...defragOptions }, clock.nowMs());
}

function ownPodOf({
  podUid: uid,
  deleting,
  etcdEnd,
}: Extract<SiblingPod, { kind: 'present' }>): Intent['ownPod'] {
  return { uid, deleting, etcdEnd };
}
