/** Measures how soon the status shows that a cluster has stopped serving while the operator is busy with others. */
import type { FakeKubernetes } from '../../test/support/fake-kubernetes.ts';
import { type RealApiClient, valueAt } from '../../test/support/real-api-server-client.ts';
import { ordinalsBelow } from '../harness/ordinals.ts';
import { round } from '../harness/statistics.ts';
import { editCluster, forEachConcurrently, SIZE } from './cluster-objects.ts';
import type { ReadinessTracker } from './readiness-tracker.ts';

export type Fleet = {
  readonly client: RealApiClient;
  readonly played: FakeKubernetes;
  readonly tracker: ReadinessTracker;
};

/** Makes every member of a cluster fail its readiness probe, and its agent stop responding. */
export async function breakCluster({ client, played }: Fleet, key: string): Promise<void> {
  const [namespace, name] = key.split('/');
  for (const pod of ordinalsBelow(SIZE).map((ordinal) => `${name}-${ordinal}`)) {
    const path = `/api/v1/namespaces/${namespace}/pods/${pod}`;
    const status = JSON.stringify(valueAt((await client.send('GET', path)).body, 'status'));
    const patch = { status: JSON.parse(status.replaceAll('"ready":true', '"ready":false')) };
    await client.send('PATCH', `${path}/status`, patch, { contentType: 'application/merge-patch+json' });
    await played.agentServerOf(key, pod)?.stopListening();
  }
}

/**
 * Changes the Pod template of the clusters in `rolling`, and then breaks each cluster in `victims`. Returns the longest
 * time until a status showed the failure, in seconds. The rollout is not awaited.
 */
export async function measureDetectionInRollout(
  fleet: Fleet,
  { rolling, victims }: Readonly<Record<'rolling' | 'victims', readonly string[]>>,
  signal: AbortSignal,
): Promise<number> {
  const change = { spec: { podTemplate: { metadata: { annotations: { rollout: '1' } } } } };
  await forEachConcurrently(rolling, (key) => editCluster(fleet.client, key, change));
  let worstMs = 0;
  for (const key of victims) {
    await breakCluster(fleet, key);
    const brokenMs = performance.now();
    await fleet.tracker.waitUntilUnavailable(key, signal);
    worstMs = Math.max(worstMs, performance.now() - brokenMs);
  }
  return round(worstMs / 1_000);
}
