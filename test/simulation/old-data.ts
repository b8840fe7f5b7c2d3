/** A cluster that finds old data on its volumes, and the user who decides what happens to the data. */

import type { BlockedRecord, FormationRecord } from '../../src/model/cluster-formation-record.ts';
import { maxLearnersOf } from '../../src/model/etcd-version.ts';
import type { EtcdId } from '../../src/model/member.ts';
import { schedule, writeTrace } from './base-world.ts';
import { createUnmanagedData } from './foreign-cluster.ts';
import { changeApi } from './kube-api.ts';
import type { Volume } from './kube-state.ts';
import { armSync, deleteSet, replaceVolume } from './stateful-set.ts';
import type { World } from './world.ts';

/** The user's choice when formation is blocked. */
export type UserChoice = 'adopt' | 'discard';

/** The volume of `ordinal` holds unmanaged etcd data. `record` is Blocked if the cluster's creator knew of the data. */
export type UnmanagedVolume = {
  readonly ordinal: number;
  readonly place: string;
  readonly record: 'Unformed' | 'Blocked';
};

/** How often the user checks the cluster. */
const POLL_MS_MIN = 1_000;
const POLL_MS_MAX = 4_000;
const GONE_POLL_MS = 200;

/** Deletes the cluster, and re-creates it with the same name and volumes after all its Pods are gone. */
export function recreate(world: World, record: 'Unformed' | 'Blocked'): void {
  const { kube } = world;
  if (kube.isRecreating) {
    return;
  }
  kube.isRecreating = true;
  kube.formedBefore = lastFormed(world) ?? kube.formedBefore;
  deleteSet(world);
  const poll = (): void => {
    if (kube.pods.length > 0) {
      schedule(world, GONE_POLL_MS, 'user polls for deletion', poll);
      return;
    }
    kube.isRecreating = false;
    const setUid = `set-${kube.nextKey++}`;
    writeTrace(world, () => `user re-creates the StatefulSet as ${setUid}, record ${record}`);
    changeApi(world, {
      setUid,
      isSetDeleting: false,
      record: recordOf(world, setUid, record),
      recordVersion: kube.api.recordVersion + 1,
    });
    // A stale read never returns the state of the deleted objects for the new objects of the same names.
    kube.past.splice(0, kube.past.length - 1);
    armSync(world);
  };
  poll();
}

/** Puts unmanaged etcd data on a volume of the new cluster. */
export function putUnmanagedData(world: World, { ordinal, place, record }: UnmanagedVolume): void {
  const volume = replaceVolume(world, ordinal);
  volume.data = createUnmanagedData(world);
  volume.place = place === 'data' ? undefined : place;
  changeApi(world, { record: recordOf(world, world.kube.api.setUid, record) });
}

/** Starts a user who checks the cluster periodically, and adopts or discards data that blocks formation. */
export function startUser(world: World, choice: UserChoice): void {
  const poll = (): void => {
    const { record } = world.kube.api;
    if (record?.phase === 'Blocked') {
      decideOnData(world, choice, record);
    }
    schedule(world, world.random.between(POLL_MS_MIN, POLL_MS_MAX), 'user polls', poll);
  };
  schedule(world, world.random.between(POLL_MS_MIN, POLL_MS_MAX), 'user polls', poll);
}

/** Returns the ID of the last formed cluster in the history of the API. */
function lastFormed(world: World): EtcdId | undefined {
  const formed = world.kube.past.findLast(({ record }) => record?.phase === 'Formed')?.record;
  return formed?.phase === 'Formed' ? formed.clusterId : undefined;
}

function decideOnData(world: World, choice: UserChoice, { phase: _phase, ...blocked }: BlockedRecord): void {
  const adopted = choice === 'adopt' ? whichToAdopt(world) : undefined;
  const { clusterUid, generation, maxLearners } = blocked;
  writeTrace(
    world,
    () => `user ${adopted === undefined ? 'discards the old data' : `adopts ${adopted.clusterId}`}`,
  );
  const record: FormationRecord =
    adopted === undefined
      ? { phase: 'Unformed', clusterUid, generation, maxLearners, discarding: true }
      : { phase: 'Formed', clusterUid, ...adopted };
  changeApi(world, { record, recordVersion: world.kube.api.recordVersion + 1 });
}

type Adopted = { readonly clusterId: EtcdId; readonly generation: number; readonly maxLearners: number };

/**
 * Returns the cluster to adopt, with the values from its markers: the previous cluster if possible, or else any other.
 */
function whichToAdopt(world: World): Adopted | undefined {
  const held = world.kube.volumes.filter((volume) => hasReadableData(volume));
  const ids = held.flatMap((volume) => volume?.data?.clusterId ?? []);
  const { formedBefore } = world.kube;
  const clusterId = formedBefore !== undefined && ids.includes(formedBefore) ? formedBefore : ids[0];
  if (clusterId === undefined) {
    return undefined;
  }
  const marker = markerFor(held, clusterId);
  return { clusterId, generation: marker?.generation ?? 1, maxLearners: marker?.maxLearners ?? 1 };
}

/**
 * Returns whether the volume has readable data. The cluster ID of unreadable data is unknown, so it cannot be adopted.
 */
function hasReadableData(volume: Volume | undefined): boolean {
  return volume?.data != null && volume.data.damage !== 'unreadable';
}

function markerFor(volumes: readonly (Volume | undefined)[], clusterId: EtcdId): Volume['marker'] {
  return (
    volumes.find((volume) => volume?.marker != null && volume.data?.clusterId === clusterId)?.marker ?? null
  );
}

function recordOf(world: World, clusterUid: string, phase: 'Unformed' | 'Blocked'): FormationRecord {
  const base = { clusterUid, generation: 1, maxLearners: maxLearnersOf(world.version) };
  return phase === 'Unformed'
    ? { ...base, phase }
    : { ...base, phase, reason: 'ForeignData', message: 'The volumes are older than this cluster.' };
}
