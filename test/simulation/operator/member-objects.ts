/** Keeps the objects in the API server and the simulated StatefulSet, Pods and volumes in agreement. */
import { createHash } from 'node:crypto';
import { formatFormationRecord } from '../../../src/model/cluster-formation-record.ts';
import { readRecord } from '../../../src/resources/read/parse-kubernetes-objects.ts';
import { linearizableList } from '../etcd-calls.ts';
import { changeApi } from '../kube-api.ts';
import type { Pod } from '../kube-state.ts';
import { armSync, deletePod } from '../stateful-set.ts';
import type { Json } from './object-store.ts';
import { CLUSTER, FORMATION, later, ownedBy, type Stage } from './stage.ts';

const PROBE_MS = 1_000;
const PROBE_FAILURES_MAX = 3;
const NODE_GRACE_MS = 40_000;
/** Represents anything that delays a deletion: a kubelet, foreground deletion, or a mounted PVC. */
export const IN_USE = 'simulation/in-use';

export function addressOf({ address }: Pod): string {
  return `10.0.${address >> 8}.${address & 255}`;
}

/** Returns a function that must be called after each step. */
export function mirrorMembers(stage: Stage): () => void {
  const { world, store } = stage;
  let mirrored = world.kube.api;
  store.listeners.add(({ kind, object }) => {
    if (object.kind === 'ConfigMap' && object.metadata.name === FORMATION) {
      copyRecordToWorld(stage, kind === 'deleted' ? undefined : object);
      mirrored = { ...mirrored, recordVersion: world.kube.api.recordVersion };
    }
  });
  const readyAtMs = new Map<Pod, number>();
  const tick = (): void => {
    syncStatefulSet(stage);
    for (const pod of world.kube.pods) {
      syncPod(stage, pod, readyAtMs);
    }
    releaseClaims(stage);
    later(stage, world.random.between(PROBE_MS / 4, PROBE_MS), tick);
  };
  tick();
  return () => {
    const { api } = world.kube;
    const { record } = api;
    if (api.recordVersion !== mirrored.recordVersion && record !== null) {
      store.edit('ConfigMap', FORMATION, ({ data }) =>
        Object.assign(data, { record: formatFormationRecord(record, data.record) }),
      );
    }
    if (api.pods !== mirrored.pods) {
      syncPodObjects(stage);
    }
    mirrored = world.kube.api;
  };
}

function copyRecordToWorld({ world }: Stage, configMap: Json): void {
  const read = readRecord(configMap);
  const {
    record = null,
    restore,
    dataReturn,
    hold,
    delivery,
    adoption,
    applied,
    migration,
  }: Json = read.kind === 'present' ? read : {};
  changeApi(world, {
    record,
    restore,
    dataReturn,
    adoption,
    hold,
    delivery,
    applied,
    migration,
    recordVersion: world.kube.api.recordVersion + 1,
  });
}

function revisionOf(set: Json): string {
  return createHash('sha256').update(JSON.stringify(set.spec.template)).digest('hex').slice(0, 8);
}

function syncStatefulSet({ world, store }: Stage): void {
  const set = store.get('StatefulSet', CLUSTER);
  const { api } = world.kube;
  const isSetDeleting = set === undefined || set.metadata.deletionTimestamp !== undefined;
  const replicas = set?.spec.replicas ?? api.replicas;
  if (isSetDeleting !== api.isSetDeleting || replicas !== api.replicas) {
    changeApi(world, { isSetDeleting, replicas, setUid: set?.metadata.uid ?? api.setUid });
    armSync(world);
  }
  if (isSetDeleting && api.pods.every((pod) => pod === null)) {
    store.purge('StatefulSet', CLUSTER);
  } else if (!isSetDeleting && set.status?.observedGeneration !== set.metadata.generation) {
    store.edit('StatefulSet', CLUSTER, (draft) => {
      draft.metadata.finalizers = [IN_USE];
      draft.status = { observedGeneration: set.metadata.generation, updateRevision: revisionOf(set) };
    });
  }
}

function syncPodObjects(stage: Stage): void {
  const { world, store } = stage;
  for (const [ordinal, pod] of world.kube.api.pods.entries()) {
    const name = `${CLUSTER}-${ordinal}`;
    const object = store.get('Pod', name);
    if (object !== undefined && object.metadata.uid !== pod?.uid) {
      store.purge('Pod', name);
      if (stage.isEphemeral) {
        world.kube.volumes[ordinal] = undefined;
      }
    }
    if (pod !== null && store.get('Pod', name) === undefined) {
      createPodObject(stage, name, pod.uid);
    }
    if (pod?.isDeleting) {
      store.remove('Pod', name);
    }
  }
}

function createPodObject({ store }: Stage, name: string, uid: string): void {
  const set = store.get('StatefulSet', CLUSTER);
  if (set === undefined) {
    return;
  }
  const { labels, annotations } = set.spec.template.metadata;
  for (const { metadata, spec } of set.spec.volumeClaimTemplates ?? []) {
    const claim = {
      ...metadata,
      labels: { ...metadata.labels, ...set.spec.selector.matchLabels },
      name: `data-${name}`,
      namespace: CLUSTER,
    };
    store.create({ kind: 'PersistentVolumeClaim', metadata: claim, spec });
  }
  store.edit('PersistentVolumeClaim', `data-${name}`, (claim) => {
    claim.metadata.finalizers = [IN_USE];
    claim.metadata.annotations = {
      ...claim.metadata.annotations,
      'volume.kubernetes.io/storage-provisioner': 'sim',
    };
    claim.spec.volumeName = claim.metadata.uid;
    claim.status = { capacity: claim.spec.resources.requests };
  });
  const metadata = {
    name,
    namespace: CLUSTER,
    annotations,
    finalizers: [IN_USE],
    ownerReferences: ownedBy(set),
  };
  store.create(
    {
      kind: 'Pod',
      metadata: { ...metadata, labels: { ...labels, 'controller-revision-hash': revisionOf(set) } },
      spec: {},
    },
    uid,
  );
}

function releaseClaims({ world, store }: Stage): void {
  for (const { metadata } of store.all('PersistentVolumeClaim')) {
    if (
      metadata.deletionTimestamp !== undefined &&
      store.get('Pod', metadata.name.replace('data-', '')) === undefined
    ) {
      store.purge('PersistentVolumeClaim', metadata.name);
      world.kube.volumes[Number(metadata.name.at(-1))] = undefined;
    }
  }
}

/** Updates the Pod object as the kubelet does, or as the node controller does if the node is down. */
function syncPod(stage: Stage, pod: Pod, readyAtMs: Map<Pod, number>): void {
  const { world, store } = stage;
  const name = `${CLUSTER}-${pod.ordinal}`;
  const object = store.get('Pod', name);
  const downSinceMs = stage.downSinceMs.get(pod);
  if (object?.metadata.uid !== pod.uid) {
    return;
  }
  if (downSinceMs !== undefined) {
    if (world.nowMs - downSinceMs > NODE_GRACE_MS && object.status?.conditions[0].status === 'True') {
      store.edit('Pod', name, ({ status }) => Object.assign(status.conditions[0], { status: 'False' }));
    }
    return;
  }
  if (object.metadata.deletionTimestamp !== undefined) {
    deletePod(world, pod.ordinal);
  }
  const stageOfAgent = pod.agent?.decision?.stage;
  if (
    stageOfAgent === 'serving' &&
    pod.etcd.kind === 'serving' &&
    linearizableList(world, pod.etcd.proc) !== undefined
  ) {
    readyAtMs.set(pod, world.nowMs);
  }
  const ready =
    pod.etcd.kind === 'serving' &&
    stage.hasStarted?.(pod) !== false &&
    world.nowMs - (readyAtMs.get(pod) ?? Number.NEGATIVE_INFINITY) < PROBE_FAILURES_MAX * PROBE_MS;
  const status = {
    phase: 'Running',
    podIP: addressOf(pod),
    conditions: ['Ready', 'ContainersReady'].map((type) => ({ type, status: ready ? 'True' : 'False' })),
    containerStatuses: [{ name: 'etcd', ready, state: pod.etcd.kind === 'down' ? {} : { running: {} } }],
  };
  if (pod.stage !== 'pending' && JSON.stringify(status) !== JSON.stringify(object.status)) {
    store.edit('Pod', name, (draft) => Object.assign(draft, { status }));
  }
}
