/** Continues a rollout that Kubernetes cannot continue, because the Pod that it replaced first needs the others. */

import { valueOrRetry } from '../adapters/kube/api-call-outcome.ts';
import { POD } from '../adapters/kube/resource-type.ts';
import type { ObservedCluster } from '../resources/read/observed-cluster.ts';
import type { ChartContext } from './job-context.ts';

/**
 * Deletes the Pods of earlier templates if no member serves, the new template has started, and either an earlier Pod
 * cannot start or the cluster does not exist yet. Returns a sentence while no member serves and such Pods exist.
 */
export async function replaceStuckPods(
  { api, config: { namespace } }: ChartContext,
  { pods, statefulSet, record }: ObservedCluster,
  signal: AbortSignal,
): Promise<string | undefined> {
  const outdated = pods.filter(({ revision }) => revision !== statefulSet?.updateRevision);
  if (outdated.length === 0 || pods.some(({ ready }) => ready)) {
    return undefined;
  }
  const hasStarted = pods.some((pod) => pod.etcdRuns && !outdated.includes(pod));
  if (hasStarted && (record.kind === 'absent' || outdated.some(({ problem }) => problem !== undefined))) {
    // While one of them remains, Kubernetes may re-create another from the earlier template.
    for (const { name, uid } of outdated.filter(({ deleting }) => !deleting)) {
      valueOrRetry(`Pod ${name}`, await api.remove(POD, { namespace, name }, { uid }, signal));
    }
  }
  return `Waiting for Kubernetes to replace ${outdated.map(({ name }) => name).join(', ')}.`;
}
