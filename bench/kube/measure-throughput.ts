import { ordinalsBelow } from '../harness/ordinals.ts';
import type { KubeEnvironment } from './environment.ts';
import { createHealthyCluster } from './measure-forming.ts';
import type { MeasuredCluster } from './measured-cluster.ts';

type Throughput = Record<'quorate' | 'plain', number>;

const SIZE = 3;
const ROUNDS = 6;

/**
 * Returns the writes per second of two three-member clusters. After a warm-up, the clusters take turns, so that a change
 * in the speed of the machine affects both.
 */
export async function measureThroughput(environment: KubeEnvironment): Promise<Throughput> {
  const clusters = { quorate: environment.cluster('quorate'), plain: environment.cluster('plain') };
  const write = ({ name }: MeasuredCluster): Promise<number> =>
    environment.prober.throughput(
      ordinalsBelow(SIZE).map((ordinal) => environment.clientUrlOf(`${name}-${ordinal}`)),
    );
  for (const cluster of Object.values(clusters)) {
    await createHealthyCluster(environment, cluster);
    await write(cluster);
  }
  const kinds = ['quorate', 'plain'] as const;
  const means = { quorate: 0, plain: 0 };
  for (let round = 0; round < ROUNDS; round++) {
    for (const kind of round % 2 === 0 ? kinds : kinds.toReversed()) {
      means[kind] += (await write(clusters[kind])) / ROUNDS;
    }
  }
  await Promise.all(Object.values(clusters).map((cluster) => cluster.remove()));
  return means;
}
