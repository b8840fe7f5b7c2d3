/** The operator's part of an in-place restore and of its rollback. */
import type { FormedRecord } from '../../src/model/cluster-formation-record.ts';
import { schedule, writeTrace } from './base-world.ts';
import { changeApi } from './kube-api.ts';
import type { ApiState, Pod } from './kube-state.ts';
import { deletePod } from './stateful-set.ts';
import type { World } from './world.ts';

/** How often the operator checks for Pods that run the data of another generation. */
const POLL_MS_MIN = 500;
const POLL_MS_MAX = 2_000;

/** Restores a backup into a formed cluster, and rolls the restore back after `rollBackAfterMs`. */
export function restoreAndRollBack(world: World, rollBackAfterMs: number): void {
  const { kube } = world;
  const before = kube.api.record;
  if (before?.phase !== 'Formed' || kube.isRecreating || kube.isRestoring) {
    return;
  }
  kube.isRestoring = true;
  kube.formedBefore = before.clusterId;
  if (kube.api.restore === undefined) {
    restartOutdated(world);
  }
  const { clusterUid, maxLearners } = before;
  const generation = before.generation + 1;
  writeTrace(world, () => `operator restores a backup as generation ${generation}`);
  changeApi(world, {
    record: { phase: 'Unformed', clusterUid, maxLearners, generation, discarding: true },
    recordVersion: kube.api.recordVersion + 1,
    restore: { generation, url: 'http://job', listSha256: '' },
  });
  schedule(world, rollBackAfterMs, 'restore is rolled back', () => rollBack(world, before));
}

function rollBack(world: World, before: FormedRecord): void {
  const generation = before.generation + 2;
  writeTrace(world, () => `operator rolls back to ${before.clusterId} as generation ${generation}`);
  world.kube.isRestoring = false;
  world.kube.hasWrittenSinceRollback = false;
  changeApi(world, {
    record: { ...before, generation },
    recordVersion: world.kube.api.recordVersion + 1,
    dataReturn: { generation, fromGeneration: before.generation },
  });
}

/** Returns whether the Pod's etcd runs the data of another generation than the one that the restore or rollback set. */
export function isOutdated({ restore, record }: ApiState, { etcd, volume }: Pod): boolean {
  return restore !== undefined && etcd.kind === 'serving' && volume.marker?.generation !== record?.generation;
}

/** Repeatedly restarts the outdated Pods. */
function restartOutdated(world: World): void {
  const { pods, api } = world.kube;
  for (const pod of pods.slice()) {
    if (isOutdated(api, pod) && api.pods[pod.ordinal]?.uid === pod.uid) {
      deletePod(world, pod.ordinal);
    }
  }
  schedule(world, world.random.between(POLL_MS_MIN, POLL_MS_MAX), 'operator polls', () =>
    restartOutdated(world),
  );
}
