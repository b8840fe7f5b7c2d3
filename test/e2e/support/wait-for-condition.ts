import type { Condition } from '../../../src/api/types/kubernetes.ts';
import { WAIT_TIMEOUT_MS } from './namespace-view.ts';
import type { TestCluster } from './test-cluster.ts';

/** Waits until the condition has this reason for the current generation of the cluster, and returns the condition. */
export function untilReason(
  cluster: Pick<TestCluster, 'object' | 'space' | 'status'>,
  type: string,
  reason: string,
  timeoutMs = WAIT_TIMEOUT_MS,
): Promise<Condition> {
  return cluster.space.view.until(
    `${type} has the reason ${reason}`,
    () => {
      const { conditions, observedGeneration } = cluster.status();
      return observedGeneration === cluster.object().metadata.generation
        ? conditions?.find((each) => each.type === type && each.reason === reason)
        : undefined;
    },
    timeoutMs,
  );
}
