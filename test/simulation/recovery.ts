/** Determines whether enough data remains within the desired size for the quorum to return automatically. */
import { type EtcdId, quorumOf } from '../../src/model/member.ts';
import { ORDINAL_MAX } from '../../src/model/member-names-and-urls.ts';
import type { DataDir } from './etcd-log.ts';
import { truthOf } from './etcd-state.ts';
import type { World } from './world.ts';

/** Returns whether a majority would keep intact data if `ordinal` lost its disk. */
export function mayLoseDisk(world: World, ordinal: number): boolean {
  const isForming = world.kube.api.record?.phase !== 'Formed' && world.kube.formedBefore === undefined;
  return isForming || hasIntactQuorum(world, ORDINAL_MAX + 1, ordinal);
}

/** Returns whether the cluster can reach `size` members without manual intervention. */
export function canRecover(world: World, size: number): boolean {
  const { record } = world.kube.api;
  switch (record?.phase) {
    case 'Unformed':
      return size > 0;
    case 'Forming':
      return record.seed.ordinal < size && isSeedIntact(world, record.seed.ordinal);
    case 'Formed':
      return hasIntactQuorum(world, size, undefined);
    default:
      return false;
  }
}

/** Returns the smallest size at which the quorum can return, or undefined if the data is permanently lost. */
export function sizeNeeded(world: World): number | undefined {
  for (let size = 1; size <= ORDINAL_MAX + 1; size++) {
    if (canRecover(world, size)) {
      return size;
    }
  }
  return undefined;
}

/** Returns whether the seed's data is intact. Damaged seed data may be the only copy, so the user must decide. */
function isSeedIntact(world: World, ordinal: number): boolean {
  return (world.kube.volumes[ordinal]?.data?.damage ?? 'none') === 'none';
}

/** Returns whether some member has all committed entries, and enough of the voters that it knows remain to elect it. */
function hasIntactQuorum(world: World, size: number, without: number | undefined): boolean {
  const data = world.kube.volumes.slice(0, size).flatMap((volume, ordinal) => {
    const held = [volume?.data, ...(volume?.discarded ?? []).map((copy) => copy.data)];
    return ordinal === without ? [] : held.filter(isIntact);
  });
  return data.some((candidate) => candidate != null && canLead(world, candidate, data));
}

function isIntact(data: DataDir | null | undefined): boolean {
  return data != null && data.damage === 'none';
}

function canLead(world: World, candidate: DataDir, data: readonly (DataDir | null | undefined)[]): boolean {
  const { record } = world.kube.api;
  const { committed, membership } = truthOf(world, candidate.clusterId);
  const last = committed.length - 1;
  const { formedBefore, isRestoring } = world.kube;
  // During a restore, the cluster that must return is the one that the restore replaced.
  const formed = record?.phase === 'Formed' && !isRestoring ? record.clusterId : formedBefore;
  if (formed !== candidate.clusterId) {
    return false;
  }
  const { voterIds } = candidate.membership;
  // A removed member learns of its removal from its peers, and stops.
  const isRemoved = (id: EtcdId): boolean => data.some((other) => other?.membership.removed.has(id));
  const holders = voterIds.filter((id) => !isRemoved(id) && data.some((other) => other?.memberId === id));
  return (
    candidate.log[last] === committed[last] &&
    membership.voterIds.includes(candidate.memberId) &&
    voterIds.includes(candidate.memberId) &&
    holders.length >= quorumOf(voterIds.length)
  );
}
