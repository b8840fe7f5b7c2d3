/** The state of one simulated release, and facts about it that the chart's code cannot see. */
import { dataIn } from '../../../src/adapters/kube/kube-object.ts';
import type { EtcdId } from '../../../src/model/member.ts';
import {
  type ChartAnnotation,
  readChartAnnotation,
  readRollbackHold,
} from '../../../src/resources/chart-annotation.ts';
import { FakeAuthStore } from '../../support/fake-auth-store.ts';
import { linearizableList } from '../etcd-calls.ts';
import type { EtcdProc } from '../etcd-state.ts';
import type { Json } from '../operator/object-store.ts';
import { CLUSTER, FORMATION, restoreRecordOf, type Stage, sleep, traceLine } from '../operator/stage.ts';
import type { Manifest, Values } from './render-values.ts';

export const BACKUP_PASSWORD = 'of-the-backup';

export type Invariant =
  | 'withdrawnRestoreNeverRuns'
  | 'supersededJobWritesNothing'
  | 'currentRestoreRuns'
  | 'usedNameIsRefused'
  | 'publishedPasswordWorks'
  | 'retiredPasswordStaysRetired'
  | 'passwordFollowsSecret'
  | 'revertIsAccepted'
  | 'parentRollsBack'
  | 'versionFitsData'
  | 'scaleDownKeepsQuorum'
  | 'lateSecretsWork'
  | 'certificateIsUsable'
  | 'survivingDataIsKept'
  | 'emptyClusterNeedsPassword'
  | 'releaseConverges';

/** What cannot start or proceed: member Pods, setup Jobs, setup Jobs with a work volume, image pulls, or backup reads. */
export type Obstacle = 'members' | 'setup' | 'restore' | 'registry' | 'store';

export type Revision = Manifest & { status: 'deployed' | 'failed' | 'pending-rollback' };

export type Release = Stage & {
  /** `sync` renders revision 1 every time and deletes nothing, as Argo CD does by default. */
  readonly tool: 'helm' | 'helm-atomic' | 'sync' | 'sync-prune';
  /** The values that the user wants. */
  values: Values;
  /** All attempts since the install, and those whose objects were applied. */
  readonly history: Revision[];
  readonly applied: Revision[];
  /** The restores that left the StatefulSet before their cutover, or that only a rollback has requested. */
  readonly withdrawn: Set<string>;
  readonly obstacles: Set<Obstacle>;
  /** The probability of an eviction, a lost response or a long delay at each call. */
  faultRate: number;
  hasLargeNodes?: boolean;
  readonly authStores: Map<EtcdId, FakeAuthStore>;
  /** The addresses of agents that were asked for a recheck. */
  readonly rechecks: Set<string>;
  readonly seen: Set<string>;
  readonly ignores: Invariant | undefined;
};

export function note(release: Release, event: string, details = ''): void {
  release.seen.add(event);
  traceLine(release, `CHART ${event} ${details}`);
}

export function fail({ world, ignores }: Release, invariant: Invariant, seen: string): void {
  if (invariant !== ignores) {
    world.failure ??= Object.assign(new Error(`${invariant}: ${seen}`), { invariant });
  }
}

/** Runs `work` in the background. An error ends the run. */
export function spawn({ world }: Release, work: Promise<unknown>): void {
  work.catch((error: unknown) => {
    world.failure ??= error;
  });
}

/** Returns whether `isTrue` became true within `seconds`. */
export async function waitFor(release: Release, seconds: number, isTrue: () => boolean): Promise<boolean> {
  for (const endMs = release.world.nowMs + seconds * 1_000; !isTrue(); await sleep(release, 500)) {
    if (release.world.nowMs >= endMs) {
      return false;
    }
  }
  return true;
}

export function annotationOf({ store }: Release): ChartAnnotation | undefined {
  return readChartAnnotation(store.get('StatefulSet', CLUSTER));
}

export function holdOf({ store }: Release): ReturnType<typeof readRollbackHold> {
  return readRollbackHold(store.get('StatefulSet', CLUSTER));
}

export function restoresOf({ store }: Release): ReturnType<typeof restoreRecordOf> {
  return restoreRecordOf(store.get('ConfigMap', FORMATION));
}

export function entryOf(secret: Json, key: string): string | undefined {
  return secret && dataIn(secret).get(key);
}

export function authStoreOf({ authStores }: Release, clusterId: EtcdId): FakeAuthStore {
  const store = authStores.get(clusterId) ?? new FakeAuthStore();
  authStores.set(clusterId, store);
  return store;
}

/** Returns the leader, if it has a quorum. */
export function leaderOf({ world }: Release): EtcdProc | undefined {
  return world.etcd.procs.find((proc) => proc.isLeader && linearizableList(world, proc) !== undefined);
}

export function isUpdated({ store }: Release, pod: Json): boolean {
  const revision = store.get('StatefulSet', CLUSTER)?.status?.updateRevision;
  return pod?.metadata.labels['controller-revision-hash'] === revision;
}

export function isReady(pod: Json): boolean {
  return pod?.status?.conditions[0].status === 'True' && pod.metadata.deletionTimestamp === undefined;
}

/** Returns whether the StatefulSet has exactly its Pods, and all are updated and ready. */
export function isRolledOut(release: Release): boolean {
  const { spec, status, metadata } = release.store.get('StatefulSet', CLUSTER) ?? {};
  const pods = release.store.all('Pod');
  return (
    pods.length === spec?.replicas &&
    status?.observedGeneration === metadata.generation &&
    pods.every((pod) => isReady(pod) && isUpdated(release, pod))
  );
}

export function resultOf({ store }: Release, job: string): { type: string; message: string } | undefined {
  return store.get('Job', job)?.status?.conditions[0];
}
