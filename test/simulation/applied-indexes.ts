/** The operator's part of detecting rolled-back volumes: recording the applied index of each serving voter. */
import { changeApi } from './kube-api.ts';
import type { World } from './world.ts';

/** Records the applied indexes, if the cluster is formed and the API is available. */
export function recordAppliedIndexes(world: World): void {
  const { api, pods, isApiDown } = world.kube;
  if (api.record?.phase !== 'Formed' || isApiDown) {
    return;
  }
  const { clusterId } = api.record;
  const indexes = api.applied?.clusterId === clusterId ? { ...api.applied.indexes } : {};
  for (const { etcd } of pods) {
    const dir = etcd.kind === 'serving' && etcd.proc.dir.clusterId === clusterId ? etcd.proc.dir : undefined;
    if (dir?.membership.voterIds.includes(dir.memberId) === true && dir.membership.voterIds.length > 1) {
      indexes[dir.memberId] = String(dir.log[dir.commit - 1]?.index ?? 0);
    }
  }
  changeApi(world, { applied: { clusterId, notedAt: '', indexes }, recordVersion: api.recordVersion + 1 });
}
