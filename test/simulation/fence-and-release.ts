/**
 * The operator's part of a recovery that is aborted before any data is replaced: members are fenced and then released.
 */
import { schedule, writeTrace } from './base-world.ts';
import { changeApi } from './kube-api.ts';
import type { ApiState } from './kube-state.ts';
import { deletePod } from './stateful-set.ts';
import type { World } from './world.ts';

/** How often the operator checks for members whose etcd is still running. */
const POLL_MS_MIN = 500;
const POLL_MS_MAX = 2_000;

/** Fences all members of a formed cluster, and releases them after `releaseAfterMs`. */
export function fenceAndRelease(world: World, releaseAfterMs: number): void {
  const { record, hold, pods } = world.kube.api;
  if (record?.phase !== 'Formed' || hold !== undefined || world.kube.isRestoring) {
    return;
  }
  const members = pods.flatMap((pod, ordinal) => (pod === null ? [] : [`m${ordinal}`]));
  recordFence(world, { generation: record.generation, by: 'a recovery', members });
  restartRunning(world);
  schedule(world, releaseAfterMs, 'recovery is aborted', () => recordFence(world, undefined));
}

/** Returns whether the members are fenced. */
export function isFenced({ hold, record }: Pick<ApiState, 'hold' | 'record'>): boolean {
  return record?.phase === 'Formed' && hold?.generation === record.generation;
}

function recordFence(world: World, hold: ApiState['hold']): void {
  writeTrace(world, () => `operator ${hold === undefined ? 'releases' : 'fences'} the members`);
  changeApi(world, { hold, recordVersion: world.kube.api.recordVersion + 1 });
}

/** Repeatedly restarts the Pods of running members while the fence is in place. */
function restartRunning(world: World): void {
  const { pods, api } = world.kube;
  if (!isFenced(api)) {
    return;
  }
  for (const pod of pods.slice()) {
    if (pod.etcd.kind === 'serving' && api.pods[pod.ordinal]?.uid === pod.uid) {
      deletePod(world, pod.ordinal);
    }
  }
  schedule(world, world.random.between(POLL_MS_MIN, POLL_MS_MAX), 'operator polls', () =>
    restartRunning(world),
  );
}
