/** Remembers which Pods have no agent, from the requests that the agent makes in any case. */

import { type ClusterNames, clientUrlOf, ordinalOfPodName } from '../../model/member-names-and-urls.ts';
import { lacksAgent } from '../../model/peer-pod-state.ts';
import type { Clock } from '../../runtime/clock.ts';
import type { KubernetesClient } from './kubernetes-client-interface.ts';

/** A settled member stops reading Pods, so it does not see their replacements. A joining member reads them constantly. */
const REMEMBER_MS = 30_000;

/** Returns the API to use instead of `api`, and a function that recognizes the client URLs of such Pods. */
export function trackPodsWithoutAgent(
  api: KubernetesClient,
  names: ClusterNames,
  clock: Pick<Clock, 'nowMs'>,
): { readonly api: KubernetesClient; readonly hasUrl: (clientUrl: string) => boolean } {
  const untilMs = new Map<string, number>();
  const readPod: KubernetesClient['readPod'] = async (name, signal) => {
    const pod = await api.readPod(name, signal);
    const ordinal = ordinalOfPodName(names.cluster, name);
    if (pod.known && ordinal !== undefined) {
      untilMs.set(clientUrlOf(names, ordinal), lacksAgent({ pod }) ? clock.nowMs() + REMEMBER_MS : 0);
    }
    return pod;
  };
  return { api: { ...api, readPod }, hasUrl: (clientUrl) => clock.nowMs() < (untilMs.get(clientUrl) ?? 0) };
}
