import { CLAIM } from '../../src/resources/kubernetes-resource-kinds.ts';
import type { KubeEnvironment } from './environment.ts';
import { createHealthyCluster } from './measure-forming.ts';
import { type ClusterKind, deletePod, expectDone } from './measured-cluster.ts';

const SIZE = 3;

export type LeaderPodResult = {
  /** From the deletion of the leader's Pod until the new Pod serves requests as a voter. */
  readonly backMs: number;
  /** The longest time without an acknowledged write during the replacement. */
  readonly longestGapMs: number;
};

/** Deletes the leader's Pod in a three-member cluster while a client writes. */
export async function measureLeaderPod(
  environment: KubeEnvironment,
  kind: ClusterKind,
): Promise<LeaderPodResult> {
  const cluster = environment.cluster(kind);
  const endpoint = await createHealthyCluster(environment, cluster);
  const leader = await environment.leaderOf(cluster.name, SIZE);
  const [backMs, written] = await environment.prober.whileWriting(endpoint, async () => {
    const successor = environment.successorOf(leader);
    const deletedMs = await deletePod(environment, leader);
    return (await environment.prober.waitUntilServing({ base: await successor })) - deletedMs;
  });
  await cluster.remove();
  return { backMs, longestGapMs: written.longestGapMs };
}

type LostVolumeResult = {
  /** From the removal of the Pod until etcd lists three voters that do not include the lost member. */
  readonly votingMs: number;
  /** From the removal of the Pod until, in addition, the new member has served a linearizable read. */
  readonly servingMs: number;
};

/** Deletes a follower's Pod and PVC, after so many writes that the new member needs a snapshot. */
export async function measureLostVolume(environment: KubeEnvironment): Promise<LostVolumeResult> {
  const cluster = environment.cluster('quorate');
  const endpoint = await createHealthyCluster(environment, cluster);
  const leader = await environment.leaderOf(cluster.name, SIZE);
  await environment.prober.throughput([environment.clientUrlOf(leader)]);
  const pod = leader.endsWith('-2') ? `${cluster.name}-1` : `${cluster.name}-2`;
  const without = await environment.memberIdOf(pod);
  const place = { namespace: environment.view.namespace, name: `data-${pod}` };
  expectDone(await environment.api.remove(CLAIM, place, {}, environment.signal));
  const gone = environment.waitUntilDeleted(pod);
  await deletePod(environment, pod);
  const goneMs = await gone;
  const healedMs = await environment.prober.waitUntilHealthy({ door: endpoint, voters: SIZE, without });
  const servedMs = await environment.prober.waitUntilServing({ base: environment.clientUrlOf(pod) });
  await cluster.remove();
  return { votingMs: healedMs - goneMs, servingMs: servedMs - goneMs };
}
