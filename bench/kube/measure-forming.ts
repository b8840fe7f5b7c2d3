import { ordinalsBelow } from '../harness/ordinals.ts';
import type { KubeEnvironment } from './environment.ts';
import { type ClusterKind, isManaged, type MeasuredCluster } from './measured-cluster.ts';
import type { Endpoint } from './prober-program.ts';

export type FormingResult = {
  /** From the create request until all voters have started and a write through the Service is acknowledged. */
  readonly healthyMs: number;
  /** From then until the status reports Running. Undefined for a plain StatefulSet. */
  readonly statusLagMs: number | undefined;
};

const SIZE = 3;

/** Creates a cluster, calls `inspect` when the cluster is healthy, and deletes the cluster. */
export async function measureForming(
  environment: KubeEnvironment,
  kind: ClusterKind,
  size: number,
  inspect: (name: string) => Promise<void> = () => Promise.resolve(),
): Promise<FormingResult> {
  const cluster = environment.cluster(kind);
  const createdMs = await cluster.create(size);
  const healthyMs = await environment.prober.waitUntilHealthy({
    door: await cluster.clientEndpoint(),
    voters: size,
  });
  const runningMs = isManaged(kind) ? await environment.waitUntilRunning(cluster.name, size) : undefined;
  await inspect(cluster.name);
  await cluster.remove();
  return {
    healthyMs: healthyMs - createdMs,
    statusLagMs: runningMs === undefined ? undefined : Math.max(0, runningMs - healthyMs),
  };
}

/**
 * Creates several three-member clusters at once, and returns the milliseconds until the last one is healthy. For
 * quorate clusters, `whileIdle` runs after the status of every cluster reports Running.
 */
export async function measureConcurrentForming(
  environment: KubeEnvironment,
  kind: ClusterKind,
  count: number,
  whileIdle: () => Promise<void>,
): Promise<number> {
  const clusters = Array.from({ length: count }, () => environment.cluster(kind));
  const startedMs = Date.now();
  const times = await Promise.all(
    clusters.map(async (cluster) => {
      await cluster.create(SIZE);
      return environment.prober.waitUntilHealthy({ door: await cluster.clientEndpoint(), voters: SIZE });
    }),
  );
  if (kind === 'quorate') {
    await Promise.all(clusters.map(({ name }) => environment.waitUntilRunning(name, SIZE)));
    await whileIdle();
  }
  await Promise.all(clusters.map((cluster) => cluster.remove()));
  return Math.max(...times) - startedMs;
}

/** Creates a three-member cluster, waits until it is healthy, and returns its endpoint. */
export async function createHealthyCluster(
  environment: KubeEnvironment,
  cluster: MeasuredCluster,
): Promise<Endpoint> {
  await cluster.create(SIZE);
  const endpoint = await cluster.clientEndpoint();
  await environment.prober.waitUntilHealthy({ door: endpoint, voters: SIZE });
  if (isManaged(cluster.kind)) {
    await environment.waitUntilRunning(cluster.name, SIZE);
  }
  const { view } = environment;
  await view.until(`the Pods of ${cluster.name} are ready`, () =>
    ordinalsBelow(SIZE).every((ordinal) => view.pod(`${cluster.name}-${ordinal}`)?.ready),
  );
  return endpoint;
}
