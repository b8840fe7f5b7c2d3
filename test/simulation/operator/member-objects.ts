/** Keeps the objects in the API server and the simulated StatefulSet, Pods and volumes in agreement. */
import { createHash } from 'node:crypto';
import { formatFormationRecord } from '../../../src/model/cluster-formation-record.ts';
import { readRecord } from '../../../src/resources/read/parse-kubernetes-objects.ts';
import { linearizableList } from '../etcd-calls.ts';
import { changeApi } from '../kube-api.ts';
import type { Pod } from '../kube-state.ts';
import { armSync, deletePod } from '../stateful-set.ts';
import type { Json } from './object-store.ts';
import { CLUSTER, FORMATION, later, ownedBy, type Stage, warnAbout } from './stage.ts';

const PROBE_MS = 1_000;
const PROBE_FAILURES_MAX = 3;
const NODE_GRACE_MS = 40_000;
/** Represents anything that delays a deletion: a kubelet, foreground deletion, or a mounted PVC. */
export const IN_USE = 'simulation/in-use';

/** The name of every class, image or node pool that does not exist. */
const MISSING = 'missing';

export function addressOf({ address }: Pod): string {
  return `10.0.${address >> 8}.${address & 255}`;
}

/** Returns whether a linearizable read through this Pod's etcd succeeds. */
export function servesClients({ world }: Stage, { etcd }: Pod): boolean {
  return etcd.kind === 'serving' && linearizableList(world, etcd.proc) !== undefined;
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
    syncPodObjects(stage);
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

/** Releases the Pods of a StatefulSet that is deleted without them, and lets its successor adopt them. */
function handOverPods(store: Stage['store'], set: Json): boolean {
  const isReleasing = set?.metadata.finalizers?.includes('orphan') === true;
  const pods = store.all('Pod').filter(({ metadata }) => 'controller-revision-hash' in metadata.labels);
  const orphans = pods.filter(({ metadata }) => metadata.ownerReferences.length === 0);
  for (const { metadata } of isReleasing ? pods : set === undefined ? [] : orphans) {
    store.edit('Pod', metadata.name, (draft) => {
      draft.metadata.ownerReferences = isReleasing ? [] : ownedBy(set);
    });
  }
  if (isReleasing) {
    store.purge('StatefulSet', CLUSTER);
  }
  return isReleasing || (set === undefined && orphans.length > 0);
}

function syncStatefulSet({ world, store }: Stage): void {
  const set = store.get('StatefulSet', CLUSTER);
  const { api } = world.kube;
  if (handOverPods(store, set)) {
    return;
  }
  const isSetDeleting = set === undefined || set.metadata.deletionTimestamp !== undefined;
  // A scale-down does not remove the Pods that have another controller.
  const foreign = store
    .all('Pod')
    .filter(({ metadata }) => metadata.ownerReferences?.[0]?.kind === 'ConfigMap');
  const replicas = foreign.length > 0 ? api.replicas : (set?.spec.replicas ?? api.replicas);
  if (isSetDeleting !== api.isSetDeleting || replicas !== api.replicas) {
    changeApi(world, { isSetDeleting, replicas, setUid: set?.metadata.uid ?? api.setUid });
    armSync(world);
  }
  if (isSetDeleting && api.pods.every((pod) => pod === null)) {
    store.purge('StatefulSet', CLUSTER);
  } else if (!isSetDeleting && set.status?.observedGeneration !== set.metadata.generation) {
    store.edit('StatefulSet', CLUSTER, (draft) => {
      draft.metadata.finalizers = [IN_USE];
      draft.status = {
        ...draft.status,
        observedGeneration: set.metadata.generation,
        updateRevision: revisionOf(set),
      };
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
      releaseClaims(stage);
    }
    if (pod !== null && store.get('Pod', name) === undefined) {
      createPodObject(stage, name, pod.uid);
    }
    if (pod?.isDeleting) {
      store.remove('Pod', name);
    }
  }
}

function createPodObject(stage: Stage, name: string, uid: string): void {
  const { store } = stage;
  const live = store.get('StatefulSet', CLUSTER);
  if (live === undefined) {
    return;
  }
  const set = stage.setForNewPod?.(live) ?? live;
  if (set.spec.template.spec?.priorityClassName === MISSING) {
    warnAbout(stage, set, 'FailedCreate', 'no PriorityClass with name missing was found');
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
  bindClaim(stage, `data-${name}`);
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
      spec: set.spec.template.spec ?? {},
    },
    uid,
  );
}

/** Provisions or expands the volume of a PVC. Returns false if the PVC or its StorageClass does not exist. */
export function bindClaim(stage: Stage, name: string): boolean {
  const claim = stage.store.get('PersistentVolumeClaim', name);
  if (claim?.spec.storageClassName === MISSING) {
    warnAbout(stage, claim, 'ProvisioningFailed', 'storageclass.storage.k8s.io "missing" not found');
    return false;
  }
  if (claim !== undefined && claim.status?.capacity.storage !== claim.spec.resources.requests.storage) {
    stage.store.edit('PersistentVolumeClaim', name, (draft) => {
      draft.metadata.finalizers = name.startsWith('data-') ? [IN_USE] : [];
      draft.metadata.annotations = {
        ...draft.metadata.annotations,
        'volume.kubernetes.io/storage-provisioner': 'sim',
      };
      draft.spec.volumeName = draft.metadata.uid;
      draft.status = { capacity: draft.spec.resources.requests };
    });
  }
  return claim !== undefined;
}

/** Returns the status of a Pod that cannot start, or undefined if it can. */
export function stuckStatusOf(stage: Stage, { metadata, spec }: Json): Json {
  const { image = '', resources } = spec.containers?.find(({ name }: Json) => name === 'etcd') ?? {};
  const hasClaim = stage.store.get('PersistentVolumeClaim', `data-${metadata.name}`) !== undefined;
  const message =
    (hasClaim && !bindClaim(stage, `data-${metadata.name}`) && 'pod has unbound PersistentVolumeClaims') ||
    (Number(resources?.requests.cpu) > 100 && 'Insufficient cpu') ||
    (spec.nodeSelector?.pool === MISSING && "no node matches the Pod's node affinity/selector");
  if (message) {
    return { conditions: [{ type: 'PodScheduled', status: 'False', reason: 'Unschedulable', message }] };
  }
  const waiting = { reason: 'ImagePullBackOff', message: `Back-off pulling image "${image}"` }; // prose-check: allow
  return image.includes(MISSING) ? { containerStatuses: [{ name: 'etcd', state: { waiting } }] } : undefined;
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
    if (world.nowMs - downSinceMs > NODE_GRACE_MS && object.status?.conditions?.[0].status === 'True') {
      store.edit('Pod', name, ({ status }) => Object.assign(status.conditions[0], { status: 'False' }));
    }
    return;
  }
  if (object.metadata.deletionTimestamp !== undefined) {
    deletePod(world, pod.ordinal);
  }
  const stageOfAgent = pod.agent?.decision?.stage;
  if (stageOfAgent === 'serving' && servesClients(stage, pod)) {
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
  const next = stuckStatusOf(stage, object) ?? (pod.stage === 'pending' ? object.status : status);
  if (JSON.stringify(next) !== JSON.stringify(object.status)) {
    const nodeName = next.containerStatuses && `node-${pod.node}`;
    store.edit('Pod', name, (draft) =>
      Object.assign(draft, { status: next, spec: { ...draft.spec, nodeName } }),
    );
  }
}
