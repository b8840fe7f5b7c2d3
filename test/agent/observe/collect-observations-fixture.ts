import type { KubernetesClient } from '../../../src/agent/kubernetes/kubernetes-client-interface.ts';
import { formatFormationRecord } from '../../../src/model/cluster-formation-record.ts';
import { aMarker, CLUSTER, formed, memberId } from '../../support/member-view-fixture.ts';
import { anObservedAgent } from '../../support/observer-fixture.ts';

export const FORMED = formatFormationRecord(formed());
export const SERVED = aMarker({ released: true, logCleanFor: 6 });

/** Ordinal 1 of three voters led by ordinal 0, with a marker that records a formed cluster. */
export function aFollower(...args: Parameters<typeof anObservedAgent> | []) {
  const agent = anObservedAgent(args[0] ?? 1, args[1] ?? 3, args[2]);
  agent.cluster.writeRecord(FORMED);
  agent.volume.putMarker(SERVED);
  agent.volume.putData(CLUSTER, memberId(1));
  return agent;
}

function untilAborted(signal: AbortSignal): Promise<{ known: false; why: string }> {
  return new Promise((resolve) => {
    signal.addEventListener('abort', () => resolve({ known: false, why: 'aborted' }), { once: true });
  });
}

/** An API that hangs until the caller aborts. */
export const HANGING_API: KubernetesClient = {
  readStatefulSet: untilAborted,
  readRecord: untilAborted,
  isNamespaceDeleting: (signal) => untilAborted(signal),
  readPod: (_name, signal) => untilAborted(signal),
  swapRecord: async () => ({ kind: 'unknown', why: 'not used in this test' }),
};
