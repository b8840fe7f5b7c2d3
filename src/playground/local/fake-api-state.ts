/**
 * The state of the fake Kubernetes API server: one StatefulSet, its ConfigMaps and its Pods. Each change is a pure
 * function that returns the next state, and a store holds the current state. A single counter gives every change a
 * higher resourceVersion, as etcd's revision does in a real API server.
 */

import * as v from 'valibot';
import type { ContainerTermination } from '../../model/container-termination.ts';

type ObjectBase = {
  readonly name: string;
  readonly uid: string;
  readonly resourceVersion: number;
  /** An RFC 3339 timestamp in UTC with whole seconds, as the API server writes it. */
  readonly createdAt: string;
};

export type StatefulSet = ObjectBase & {
  readonly generation: number;
  readonly replicas: number;
  /** Null unless the StatefulSet is being deleted. */
  readonly deletionTimestamp: string | null;
};

export type ConfigMap = ObjectBase & { readonly data: Readonly<Record<string, string>> };

export type Pod = ObjectBase & {
  readonly ordinal: number;
  /** Null unless the Pod is being deleted. */
  readonly deletion: { readonly timestamp: string; readonly graceSeconds: number } | null;
  readonly phase: 'Pending' | 'Running';
  /** Null until the kubelet has started the Pod. */
  readonly podIp: string | null;
  /** The last termination state of the etcd container. Absent if etcd has not exited yet. */
  readonly etcdEnd?: ContainerTermination;
};

export type ApiState = {
  readonly namespace: string;
  /** The highest resourceVersion assigned so far. */
  readonly resourceVersion: number;
  /** The desired size, like `spec.size` of an EtcdCluster. Null if the StatefulSet was scaled directly. */
  readonly wantedSize: number | null;
  readonly statefulSet: StatefulSet;
  readonly configMaps: readonly ConfigMap[];
  readonly pods: readonly Pod[];
};

/** Creates the initial state of a new cluster: a StatefulSet without Pods or ConfigMaps. */
export function createApiState(initial: {
  readonly namespace: string;
  readonly name: string;
  readonly uid: string;
  readonly replicas: number;
  readonly nowMs: number;
}): ApiState {
  const statefulSet: StatefulSet = {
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
  configMap: { readonly name: string; readonly data: ConfigMap['data']; readonly uid: string },
  nowMs: number,
): ApiState {
  const before = state.configMaps.find((each) => each.name === configMap.name);
  if (before !== undefined && isEqualData(before.data, configMap.data)) {
    return state;
  }
  const others = state.configMaps.filter((each) => each !== before);
  return applyChange(state, (resourceVersion) => {
    const base = before ?? { name: configMap.name, uid: configMap.uid, createdAt: rfc3339Of(nowMs) };
    return { configMaps: [...others, { ...base, data: configMap.data, resourceVersion }] };
  });
}

/** Removes the ConfigMap if it exists. */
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
    const created: Pod = {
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
export function reportPod(state: ApiState, uid: string, phase: Pod['phase'], podIp: string): ApiState {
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

function changePod(state: ApiState, uid: string, change: (pod: Pod) => Partial<Pod> | undefined): ApiState {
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

function isEqualData(a: ConfigMap['data'], b: ConfigMap['data']): boolean {
  const keys = Object.keys(a);
  return keys.length === Object.keys(b).length && keys.every((key) => a[key] === b[key]);
}

const nonNegativeInteger = v.pipe(v.number(), v.integer(), v.minValue(0));

const baseEntries = {
  name: v.string(),
  uid: v.string(),
  resourceVersion: nonNegativeInteger,
  createdAt: v.string(),
};

const apiStateSchema = v.object({
  namespace: v.string(),
  resourceVersion: nonNegativeInteger,
  // Older files lack this field. Their desired size is the replica count of the StatefulSet.
  wantedSize: v.optional(v.nullable(nonNegativeInteger), null),
  statefulSet: v.object({
    ...baseEntries,
    generation: nonNegativeInteger,
    replicas: nonNegativeInteger,
    deletionTimestamp: v.nullable(v.string()),
  }),
  configMaps: v.array(v.object({ ...baseEntries, data: v.record(v.string(), v.string()) })),
  pods: v.array(
    v.object({
      ...baseEntries,
      ordinal: nonNegativeInteger,
      deletion: v.nullable(v.object({ timestamp: v.string(), graceSeconds: v.number() })),
      phase: v.picklist(['Pending', 'Running']),
      podIp: v.nullable(v.string()),
      etcdEnd: v.exactOptional(v.object({ exitCode: v.number(), reason: v.string(), words: v.string() })),
    }),
  ),
});

/** Parses the contents of `api.json`. If they are invalid, returns the reason as a clause. */
export function parseApiState(text: string): ApiState | { readonly invalid: string } {
  let json: unknown;
  try {
    json = JSON.parse(text);
  } catch {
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
      return () => {
        listeners.delete(listener);
      };
    },
  };
}
