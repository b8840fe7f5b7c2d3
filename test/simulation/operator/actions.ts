/** What users and the environment do to a cluster. Each action checks its own precondition. */
import { crashNode, killPod } from '../kubelet.ts';
import { deletePod, forceDeletePod, replaceVolume } from '../stateful-set.ts';
import type { InvariantChecker } from './invariant-checker.ts';
import { IN_USE } from './member-objects.ts';
import type { Json } from './object-store.ts';
import { CLUSTER, isFinished, later, type Stage } from './stage.ts';

export const API_VERSION = 'etcd.etcd.io/v1alpha1';
export const STORE = { storageType: 'S3', s3: { bucket: 'backups' } };

export function createObject({ store }: Stage, kind: string, name: string, spec: Json): void {
  store.create({ apiVersion: API_VERSION, kind, metadata: { name, namespace: CLUSTER }, spec });
}

export function createRestore(
  stage: Stage,
  name: string,
  path: string,
  fields: Json = { restoreType: 'Replace' },
): void {
  createObject(stage, 'EtcdRestore', name, { clusterName: CLUSTER, source: { ...STORE, path }, ...fields });
}

export function editSpec({ store }: Stage, fields: Json): void {
  store.edit('EtcdCluster', CLUSTER, ({ spec }) => Object.assign(spec, fields));
}

/** Returns the parts of an object that Velero exports. The finalizers then belong to another field manager. */
function exported({ status: _status, metadata, ...object }: Json): Json {
  const { name, namespace, labels, annotations, finalizers } = metadata;
  return {
    ...object,
    metadata: {
      name,
      namespace,
      labels,
      annotations,
      finalizers: finalizers?.filter((each: string) => each !== IN_USE),
    },
  };
}

function anyOf(stage: Stage, kind: string, filter = (_object: Json): boolean => true): Json {
  const objects = stage.store.all(kind).filter(filter);
  return objects.length === 0 ? undefined : stage.world.random.pick(objects);
}

/** Deletes a restore, and creates `next` as soon as the name is free. */
function recreate(stage: Stage, old: Json, next: Json): void {
  stage.store.remove('EtcdRestore', old.metadata.name);
  const retry = (): void => {
    if (stage.store.get('EtcdRestore', old.metadata.name)?.metadata.uid === old.metadata.uid) {
      later(stage, 200, retry);
    } else if (!stage.world.isHealed) {
      stage.store.create(next);
    }
  };
  retry();
}

/** Removes up to `count` members with their data, but never the last copy. */
function loseMembers(stage: Stage, checker: InvariantChecker, count: number): void {
  const { world, store } = stage;
  const running = () =>
    world.kube.pods.filter(
      (pod) =>
        pod.stage === 'running' && !store.get('Pod', `${CLUSTER}-${pod.ordinal}`)?.metadata.deletionTimestamp,
    );
  for (let lost = 0; lost < count && running().length > 0; lost++) {
    const victim = world.random.pick(running());
    const size = store.get('EtcdCluster', CLUSTER)?.spec.size ?? 0;
    const isSeed = victim.volume.data !== null && victim.volume.data.clusterId !== checker.current;
    if (
      !isSeed &&
      running().some((pod) => pod !== victim && pod.ordinal < size && checker.holdsCurrentData(pod.volume))
    ) {
      stage.mayLoseQuorum = true;
      forceDeletePod(world, victim.ordinal, 0);
      killPod(world, victim);
      replaceVolume(world, victim.ordinal);
    }
  }
}

function recover(stage: Stage): void {
  const { world, store } = stage;
  const previous = store.get('EtcdCluster', CLUSTER)?.spec.recovery;
  const generation = (world.kube.api.record?.generation ?? 1) + 1;
  const attempt = previous?.generation === generation ? (previous.attempt ?? 1) + 1 : 1;
  const isFromBackup = store.get('EtcdBackup', 'nightly') !== undefined && world.random.chance(0.3);
  editSpec(stage, { recovery: { generation, attempt, from: isFromBackup ? 'Backup' : 'Survivor' } });
}

/**
 * Copies the namespace and continues in the copy: all objects are re-created, and the volumes list the original
 * members.
 */
function copyNamespace(stage: Stage): void {
  const { world, store } = stage;
  const isIdle = world.kube.api.record?.phase === 'Formed' && store.all('EtcdRestore').every(isFinished);
  if (stage.isEphemeral || !isIdle || world.kube.api.replicas === 0) {
    return;
  }
  stage.mayLoseQuorum = true;
  stage.killOperator();
  for (const pod of [...world.kube.pods]) {
    forceDeletePod(world, pod.ordinal, 0);
    killPod(world, pod);
  }
  for (const dir of world.kube.volumes.flatMap((volume) => volume?.data ?? [])) {
    if (dir.membership.members.length > 1) {
      stage.copiedData.add(dir);
    }
  }
  for (const object of store.all().filter(({ kind }) => !['Pod', 'Job', 'Event'].includes(kind))) {
    store.purge(object.kind, object.metadata.name);
    store.create(exported(object));
  }
  later(stage, world.random.between(5_000, 40_000), () => recover(stage));
}

export const ACTIONS = {
  replace: (stage: Stage) => {
    const { random, kube } = stage.world;
    const path = random.pick(['monday', 'monday', 'tuesday', 'tuesday', 'damaged', 'huge']);
    createRestore(stage, `restore-${kube.nextKey++}`, path, {
      restoreType: 'Replace',
      ...(random.chance(0.1) ? { dryRun: true } : {}),
    });
  },
  recover,
  loseQuorumAndRecover: (stage: Stage, checker: InvariantChecker) => {
    loseMembers(stage, checker, 2);
    later(stage, stage.world.random.between(0, 40_000), () => recover(stage));
  },
  loseMember: (stage: Stage, checker: InvariantChecker) => loseMembers(stage, checker, 1),
  cancel: (stage: Stage) =>
    stage.store.remove(
      'EtcdRestore',
      anyOf(stage, 'EtcdRestore', (each) => !isFinished(each))?.metadata.name,
    ),
  recreateRestore: (stage: Stage) => {
    const old = anyOf(stage, 'EtcdRestore');
    if (old !== undefined) {
      recreate(stage, old, exported(old));
    }
  },
  correctRestore: (stage: Stage) => {
    const old = anyOf(stage, 'EtcdRestore', ({ spec }) => spec.source !== undefined);
    if (old !== undefined) {
      const source = { ...STORE, path: old.spec.source.path === 'monday' ? 'tuesday' : 'monday' };
      recreate(stage, old, { ...exported(old), spec: { ...old.spec, source } });
    }
  },
  evictJob: (stage: Stage) =>
    stage.store.remove(
      'Pod',
      anyOf(
        stage,
        'Pod',
        ({ metadata, status }) => 'job-name' in metadata.labels && status?.phase !== 'Failed',
      )?.metadata.name,
    ),
  evictMember: (stage: Stage) => {
    if (!stage.isEphemeral) {
      stage.mayLoseQuorum = true;
      deletePod(stage.world, stage.world.random.below(3));
    }
  },
  crashNode: (stage: Stage) => {
    const { world } = stage;
    const pod = world.kube.pods[world.random.below(3)];
    const downMs = world.random.between(2_000, 120_000);
    if (pod?.stage === 'running') {
      stage.mayLoseQuorum = true;
      stage.downSinceMs.set(pod, world.nowMs);
      crashNode(world, pod, downMs);
      later(stage, downMs, () => stage.downSinceMs.delete(pod));
    }
  },
  killOperator: (stage: Stage) => stage.killOperator(),
  blockDownload: (stage: Stage) => {
    stage.faults = { ...stage.faults, isDownloadBlocked: !stage.faults.isDownloadBlocked };
  },
  scale: (stage: Stage) => editSpec(stage, { size: stage.world.random.pick([1, 3, 5]) }),
  hibernate: (stage: Stage) => !stage.isEphemeral && editSpec(stage, { size: 0 }),
  upgrade: (stage: Stage) => editSpec(stage, { version: `3.6.${stage.world.random.between(16, 20)}` }),
  copyNamespace,
} satisfies Record<string, (stage: Stage, checker: InvariantChecker) => unknown>;
