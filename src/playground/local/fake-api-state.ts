/**
 * The state of the fake Kubernetes API server: one StatefulSet, its ConfigMaps and its Pods. Each change is a pure
 * function that returns the next state, and a store holds the current state. A single counter gives every change a
 * higher resourceVersion, as etcd's revision does in a real API server.
 */

import { isDeepStrictEqual } from 'node:util';
import * as v from 'valibot';
import type { ContainerTermination } from '../../model/peer-pod-state.ts';
import { parseJson } from '../../runtime/parse-json.ts';

const nonNegativeInteger = v.pipe(v.number(), v.integer(), v.minValue(0));

const baseSchema = v.object({
  name: v.string(),
  uid: v.string(),
  resourceVersion: nonNegativeInteger,
  /** An RFC 3339 timestamp in UTC with whole seconds, as the API server writes it. */
  createdAt: v.string(),
});

const statefulSetSchema = v.object({
  ...baseSchema.entries,
  generation: nonNegativeInteger,
  replicas: nonNegativeInteger,
  /** Null unless the StatefulSet is being deleted. */
  deletionTimestamp: v.nullable(v.string()),
});

const configMapSchema = v.object({ ...baseSchema.entries, data: v.record(v.string(), v.string()) });

const podSchema = v.object({
  ...baseSchema.entries,
  ordinal: nonNegativeInteger,
  /** Null unless the Pod is being deleted. */
  deletion: v.nullable(v.object({ timestamp: v.string(), graceSeconds: v.number() })),
  phase: v.picklist(['Pending', 'Running']),
  /** Null until the kubelet has started the Pod. */
  podIp: v.nullable(v.string()),
  /** The last termination state of the etcd container. Absent if etcd has not exited yet. */
  etcdEnd: v.exactOptional(v.object({ exitCode: v.number(), reason: v.string(), words: v.string() })),
});

const apiStateSchema = v.object({
  namespace: v.string(),
  /** The highest resourceVersion assigned so far. */
  resourceVersion: nonNegativeInteger,
  /**
   * The desired size, like `spec.size` of an EtcdCluster. Null if the StatefulSet was scaled directly, and in older files.
   */
  wantedSize: v.optional(v.nullable(nonNegativeInteger), null),
  statefulSet: statefulSetSchema,
  configMaps: v.array(configMapSchema),
  pods: v.array(podSchema),
});

export type ObjectBase = Parsed<typeof baseSchema>;
export type LocalConfigMap = Parsed<typeof configMapSchema>;
export type LocalPod = Parsed<typeof podSchema>;
export type ApiState = Parsed<typeof apiStateSchema>;

/** The output of a schema, read-only at every depth. */
type Parsed<S extends v.GenericSchema> = Frozen<v.InferOutput<S>>;
type Frozen<T> = T extends string | number ? T : { readonly [K in keyof T]: Frozen<T[K]> };

/** Creates the initial state of a new cluster: a StatefulSet without Pods or ConfigMaps. */
export function createApiState(initial: {
  readonly namespace: string;
  readonly name: string;
  readonly uid: string;
  readonly replicas: number;
  readonly nowMs: number;
}): ApiState {
  const statefulSet = {
    name: initial.name,
    uid: initial.uid,
    resourceVersion: 1,
    createdAt: rfc3339Of(initial.nowMs),
    generation: 1,
    replicas: initial.replicas,
    deletionTimestamp: null,
  };
  const { namespace } = initial;
  return { namespace, resourceVersion: 1, wantedSize: null, statefulSet, configMaps: [], pods: [] };
}

/** Returns the size that the cluster should eventually have. */
export function desiredSizeOf({ wantedSize, statefulSet }: ApiState): number {
  return wantedSize ?? statefulSet.replicas;
}

/** Returns the Pods, sorted by ordinal. */
export function sortedPods({ pods }: ApiState): readonly LocalPod[] {
  return pods.toSorted((a, b) => a.ordinal - b.ordinal);
}

export function configMapNamed({ configMaps }: ApiState, name: string): LocalConfigMap | undefined {
  return configMaps.find((each) => each.name === name);
}

/** Records the desired size. The StatefulSet is scaled toward it later, with `setReplicas`. */
export function setDesiredSize(state: ApiState, wantedSize: number): ApiState {
  return desiredSizeOf(state) === wantedSize ? state : applyChange(state, () => ({ wantedSize }));
}

/** Sets the replica count before any Pod is created, and preserves the desired size. */
export function setInitialReplicas(state: ApiState, replicas: number): ApiState {
  return setReplicas({ ...state, wantedSize: desiredSizeOf(state) }, replicas);
}

/** Scales the StatefulSet immediately, like `kubectl scale statefulset`. This also becomes the desired size. */
export function scaleStatefulSet(state: ApiState, replicas: number): ApiState {
  return setReplicas(state.wantedSize === null ? state : { ...state, wantedSize: null }, replicas);
}

/**
 * Sets the replica count of the StatefulSet as a step toward the desired size. If the count is unchanged, returns the
 * same state and uses no resourceVersion.
 */
export function setReplicas(state: ApiState, replicas: number): ApiState {
  if (state.statefulSet.replicas === replicas) {
    return state;
  }
  const generation = state.statefulSet.generation + 1;
  return applyChange(state, (resourceVersion) => ({
    statefulSet: { ...state.statefulSet, replicas, generation, resourceVersion },
  }));
}

/** Marks the StatefulSet as being deleted. Its Pods are deleted with it (foreground deletion). */
export function deleteStatefulSet(state: ApiState, nowMs: number): ApiState {
  if (state.statefulSet.deletionTimestamp !== null) {
    return state;
  }
  return applyChange(state, (resourceVersion) => ({
    statefulSet: { ...state.statefulSet, deletionTimestamp: rfc3339Of(nowMs), resourceVersion },
  }));
}

/** Creates the ConfigMap or replaces all of its data. Returns the same state if the data is unchanged. */
export function putConfigMap(
  state: ApiState,
  configMap: { readonly name: string; readonly data: LocalConfigMap['data']; readonly uid: string },
  nowMs: number,
): ApiState {
  const before = configMapNamed(state, configMap.name);
  if (before !== undefined && isDeepStrictEqual(before.data, configMap.data)) {
    return state;
  }
  const others = state.configMaps.filter((each) => each !== before);
  return applyChange(state, (resourceVersion) => {
    const base = before ?? { name: configMap.name, uid: configMap.uid, createdAt: rfc3339Of(nowMs) };
    return { configMaps: [...others, { ...base, data: configMap.data, resourceVersion }] };
  });
}

/** Removes the ConfigMap if it exists. @internal The contract test deletes the formation record with it. */
export function removeConfigMap(state: ApiState, name: string): ApiState {
  return state.configMaps.some((each) => each.name === name)
    ? applyChange(state, () => ({ configMaps: state.configMaps.filter((each) => each.name !== name) }))
    : state;
}

/** Creates a Pending Pod without an IP address, unless a Pod with that ordinal already exists. */
export function addPod(
  state: ApiState,
  pod: { readonly name: string; readonly ordinal: number; readonly uid: string },
  nowMs: number,
): ApiState {
  if (state.pods.some((each) => each.ordinal === pod.ordinal)) {
    return state;
  }
  return applyChange(state, (resourceVersion) => {
    const createdAt = rfc3339Of(nowMs);
    const created: LocalPod = {
      ...pod,
      resourceVersion,
      createdAt,
      deletion: null,
      phase: 'Pending',
      podIp: null,
    };
    return { pods: [...state.pods, created] };
  });
}

/**
 * Marks the Pod as being deleted. As in Kubernetes, the timestamp is the end of the grace period, and the object
 * remains until its processes have exited. A Pod that is already being deleted keeps its timestamp.
 */
export function markPodDeleted(state: ApiState, uid: string, graceSeconds: number, nowMs: number): ApiState {
  const timestamp = rfc3339Of(nowMs + graceSeconds * 1000);
  return changePod(state, uid, (pod) =>
    pod.deletion === null ? { deletion: { timestamp, graceSeconds } } : undefined,
  );
}

/** Records the phase and IP address that the kubelet reports for the Pod. */
export function reportPod(state: ApiState, uid: string, phase: LocalPod['phase'], podIp: string): ApiState {
  return changePod(state, uid, (pod) =>
    pod.phase === phase && pod.podIp === podIp ? undefined : { phase, podIp },
  );
}

/** Records the termination state that the kubelet reports for the Pod's etcd container. */
export function reportEtcdEnd(state: ApiState, uid: string, etcdEnd: ContainerTermination): ApiState {
  return changePod(state, uid, () => ({ etcdEnd }));
}

/** Removes the Pod with this UID. A Pod with the same name and a different UID is not affected. */
export function removePod(state: ApiState, uid: string): ApiState {
  return state.pods.some((pod) => pod.uid === uid)
    ? applyChange(state, () => ({ pods: state.pods.filter((pod) => pod.uid !== uid) }))
    : state;
}

/** Formats a time as the API server does. */
function rfc3339Of(epochMs: number): string {
  return `${new Date(epochMs).toISOString().slice(0, 'YYYY-MM-DDThh:mm:ss'.length)}Z`;
}

function changePod(
  state: ApiState,
  uid: string,
  change: (pod: LocalPod) => Partial<LocalPod> | undefined,
): ApiState {
  const pod = state.pods.find((each) => each.uid === uid);
  const entries = pod === undefined ? undefined : change(pod);
  if (pod === undefined || entries === undefined) {
    return state;
  }
  return applyChange(state, (resourceVersion) => ({
    pods: state.pods.map((each) => (each === pod ? { ...pod, ...entries, resourceVersion } : each)),
  }));
}

function applyChange(state: ApiState, change: (resourceVersion: number) => Partial<ApiState>): ApiState {
  const resourceVersion = state.resourceVersion + 1;
  return { ...state, ...change(resourceVersion), resourceVersion };
}

/** Parses the contents of `api.json`. If they are invalid, returns the reason as a clause. */
export function parseApiState(text: string): ApiState | { readonly invalid: string } {
  const json = parseJson(text);
  if (json === undefined) {
    return { invalid: 'it is not JSON' };
  }
  const parsed = v.safeParse(apiStateSchema, json);
  return parsed.success ? parsed.output : { invalid: v.summarize(parsed.issues) };
}

/** Serializes the state in the format that `parseApiState` reads. */
export function formatApiState(state: ApiState): string {
  return `${JSON.stringify(state, null, 2)}\n`;
}

/** Holds the current state. Controllers read it again on every pass, and subscribe only to learn that it changed. */
export type ApiStore = {
  readonly read: () => ApiState;
  /**
   * Replaces the state with `change(state)`, persists it, and then notifies the subscribers. Does nothing if `change`
   * returns the same state. If `persist` throws, the error propagates and the state is unchanged.
   */
  readonly update: (change: (state: ApiState) => ApiState) => void;
  /** Calls `listener` after each change, in subscription order. Returns a function that unsubscribes. */
  readonly subscribe: (listener: StateListener) => () => void;
};

type StateListener = (after: ApiState, before: ApiState) => void;

/** Creates a store that starts with `initial` and passes every new state to `persist` before it takes effect. */
export function createApiStore(initial: ApiState, persist: (state: ApiState) => void): ApiStore {
  const listeners = new Set<StateListener>();
  let current = initial;
  return {
    read: () => current,
    update: (change) => {
      const before = current;
      const after = change(before);
      if (after === before) {
        return;
      }
      persist(after);
      current = after;
      for (const listener of listeners) {
        listener(after, before);
      }
    },
    subscribe: (listener) => {
      listeners.add(listener);
      return () => listeners.delete(listener);
    },
  };
}
