/** One interface for the clusters that are measured: quorate with or without TLS, and a plain StatefulSet. */

import { failureText, type Outcome } from '../../src/adapters/kube/api-call-outcome.ts';
import { dataIn } from '../../src/adapters/kube/kube-object.ts';
import type { ObjectReader, ObjectWriter } from '../../src/adapters/kube/object-client-interface.ts';
import { POD, type ResourceType } from '../../src/adapters/kube/resource-type.ts';
import { ETCD_CLUSTER } from '../../src/api/custom-resource-kinds.ts';
import type { EtcdClusterSpec } from '../../src/api/types/etcd-cluster.ts';
import { type EtcdVersion, formatEtcdVersion } from '../../src/model/etcd-version.ts';
import { CLAIM, SECRET, STATEFUL_SET } from '../../src/resources/kubernetes-resource-kinds.ts';
import { pause } from '../../src/runtime/abort-signals.ts';
import type { NamespaceView } from '../../test/e2e/support/namespace-view.ts';
import type { AnyObject } from '../../test/support/any-object.ts';
import { plainEtcd } from './plain-etcd.ts';
import type { Endpoint } from './prober-program.ts';

/** `sidecar` is a plain StatefulSet with an idle Node.js sidecar: a reference for the cost of any sidecar. */
export type ClusterKind = 'quorate' | 'encrypted' | 'plain' | 'sidecar';

/** Returns whether a cluster of this kind is an EtcdCluster. */
export function isManaged(kind: ClusterKind): boolean {
  return kind === 'quorate' || kind === 'encrypted';
}

export type MeasuredCluster = {
  readonly kind: ClusterKind;
  readonly name: string;
  /** Creates the cluster, and returns the time of the first API request. */
  readonly create: (size: number) => Promise<number>;
  /** Changes the size, and returns the time of the API request. A plain StatefulSet does not support this. */
  readonly resize: (size: number) => Promise<number>;
  /** Returns the client endpoint as an IP address, because DNS can cache a failed lookup that was made too early. */
  readonly clientEndpoint: () => Promise<Endpoint>;
  readonly remove: () => Promise<void>;
};

type BenchApi = ObjectReader & ObjectWriter;

export type ClusterDeps = {
  readonly api: BenchApi;
  readonly view: NamespaceView;
  readonly version: EtcdVersion;
  readonly volumeSize: string;
  /** The quorate image. */
  readonly image: string;
  readonly signal: AbortSignal;
};

const SERVICE: ResourceType<AnyObject> = { apiVersion: 'v1', kind: 'Service', plural: 'services' };
const CLIENT_PORT = 2379;
/** Without a pause, the benchmark would compete with the operator for the API server. */
const SERVICE_POLL_MS = 500;

/** Returns a handle for a cluster in the view's namespace, without creating the cluster. */
export function defineCluster(kind: ClusterKind, name: string, deps: ClusterDeps): MeasuredCluster {
  const { api, view, version, volumeSize, signal } = deps;
  const { namespace } = view;
  const applySpec = async (size: number): Promise<number> => {
    const spec: EtcdClusterSpec = {
      size,
      version: formatEtcdVersion(version),
      // Volumes are retained, as in the baseline. With `whenDeleted: Delete`, the StatefulSet controller and the
      // scheduler update each new PVC at the same time, and the conflict delays the Pod by 1 to 2 s (Kubernetes 1.34).
      storage: { size: volumeSize },
      ...(kind === 'encrypted' ? { security: { tls: { enabled: true } } } : {}),
    };
    const atMs = Date.now();
    expectDone(await api.apply(ETCD_CLUSTER, { metadata: { name, namespace }, spec }, signal));
    return atMs;
  };
  return {
    kind,
    name,
    create: async (size) => {
      if (isManaged(kind)) {
        return applySpec(size);
      }
      const atMs = Date.now();
      const sidecarImage = kind === 'sidecar' ? deps.image : undefined;
      for (const object of plainEtcd({ name, namespace, size, version, volumeSize, sidecarImage })) {
        expectDone(await api.apply(typeOf(object), object as never, signal));
      }
      return atMs;
    },
    resize: applySpec,
    clientEndpoint: async () => {
      const address = await serviceAddress(deps, `${name}-client`);
      return kind === 'encrypted'
        ? { base: `https://${address}`, tls: await readClientTls(deps, name) }
        : { base: `http://${address}` };
    },
    remove: async () => {
      await (isManaged(kind) ? removeQuorate(deps, name) : removePlain(deps, name));
      await removeVolumes(deps, name);
    },
  };
}

function typeOf({ kind }: Readonly<Record<string, unknown>>): ResourceType {
  return kind === 'StatefulSet' ? STATEFUL_SET : SERVICE;
}

/** Waits until the Service exists, at which point it already has its cluster IP. */
async function serviceAddress({ api, view, signal }: ClusterDeps, name: string): Promise<string> {
  for (;;) {
    signal.throwIfAborted();
    const found = await api.read(SERVICE, { namespace: view.namespace, name }, signal);
    if (found.kind === 'done') {
      const { clusterIP } = found.value['spec'] as { readonly clusterIP: string };
      return `${clusterIP}:${CLIENT_PORT}`;
    }
    if (found.kind !== 'not-found') {
      throw new Error(failureText(found));
    }
    await pause(SERVICE_POLL_MS, signal);
  }
}

/** Reads the client certificate that applications use. Its Secret exists before any member starts. */
async function readClientTls(
  { api, view, signal }: ClusterDeps,
  name: string,
): Promise<NonNullable<Endpoint['tls']>> {
  const secret = expectDone(
    await api.read(SECRET, { namespace: view.namespace, name: `${name}-client-tls` }, signal),
  );
  const data = dataIn(secret);
  const text = (key: string): string => data.get(key) ?? '';
  const servername = `${name}-client.${view.namespace}.svc`;
  return { cert: text('tls.crt'), key: text('tls.key'), ca: text('ca.crt'), servername };
}

async function removeQuorate({ api, view, signal }: ClusterDeps, name: string): Promise<void> {
  expectDone(await api.remove(ETCD_CLUSTER, { namespace: view.namespace, name }, {}, signal));
  await view.until(`EtcdCluster ${name} is gone`, () => view.cluster(name) === undefined);
}

async function removePlain({ api, view, signal }: ClusterDeps, name: string): Promise<void> {
  const { namespace } = view;
  expectDone(await api.remove(STATEFUL_SET, { namespace, name }, { propagation: 'Foreground' }, signal));
  for (const service of [`${name}-peer`, `${name}-client`]) {
    expectDone(await api.remove(SERVICE, { namespace, name: service }, {}, signal));
  }
  await view.until(`StatefulSet ${name} is gone`, () => view.statefulSet(name) === undefined);
}

async function removeVolumes({ api, view, signal }: ClusterDeps, name: string): Promise<void> {
  const { namespace } = view;
  for (const pvc of view.claims().keys()) {
    if (pvc.startsWith(`data-${name}-`)) {
      expectDone(await api.remove(CLAIM, { namespace, name: pvc }, {}, signal));
    }
  }
  await view.until(
    `the Pods and PVCs of ${name} are gone`,
    () =>
      ![...view.claims().keys()].some((pvc) => pvc.startsWith(`data-${name}-`)) &&
      !view.pods().some((pod) => pod.name.startsWith(`${name}-`)),
  );
}

/** Deletes a Pod like `kubectl delete pod`, and returns the time of the API request. */
export async function deletePod({ api, view, signal }: ClusterDeps, name: string): Promise<number> {
  const atMs = Date.now();
  expectDone(await api.remove(POD, { namespace: view.namespace, name }, {}, signal));
  return atMs;
}

/** Returns the result of an API call, or throws the API server's error. */
export function expectDone<T>(outcome: Outcome<T>): T {
  if (outcome.kind !== 'done') {
    throw new Error(failureText(outcome));
  }
  return outcome.value;
}
