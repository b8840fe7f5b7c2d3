/** Queries of the ground truth that several checks share. */
import type { EtcdId } from '../../src/model/member.ts';
import { confirmsLeadership } from './etcd-election.ts';
import { type ClusterTruth, procOf } from './etcd-state.ts';
import type { Volume } from './kube-state.ts';
import type { World } from './world.ts';

/** Returns whether the member's process has been running at any time since `sinceMs`. */
export function wasAlive(world: World, cluster: ClusterTruth, id: EtcdId, sinceMs: number): boolean {
  const proc = procOf(world, cluster.id, id);
  const isUp = proc !== undefined && !proc.isPaused;
  return isUp || (cluster.lastAliveMs.get(id) ?? -1) >= sinceMs;
}

/** Returns whether the volume holds intact data of member `id`, including data that a restore has quarantined. */
export function holdsData(volume: Volume | undefined, id: EtcdId): boolean {
  const held = [volume?.data, ...(volume?.discarded ?? []).map(({ data }) => data)];
  return held.some((data) => data?.memberId === id && data.damage === 'none');
}

/** Returns whether a quorum has served at any time since `sinceMs`. */
export function hadQuorum(world: World, cluster: ClusterTruth, sinceMs: number): boolean {
  return (
    cluster.quorumSeenMs >= sinceMs ||
    world.etcd.procs.some(
      (proc) => proc.isLeader && proc.dir.clusterId === cluster.id && confirmsLeadership(world, proc),
    )
  );
}
