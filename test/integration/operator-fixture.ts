/** Runs operators against a real API server, with fake controllers, kubelets and agents. */

import assert from 'node:assert/strict';
import { randomBytes } from 'node:crypto';
import { after, before, type TestContext } from 'node:test';
import { openAuthClient } from '../../src/adapters/etcd/lazy-auth-client.ts';
import type { ApiTransport } from '../../src/adapters/kube/api-transport.ts';
import { createHttpObjectApi } from '../../src/adapters/kube/http-object-client.ts';
import { createHttpTransport } from '../../src/adapters/kube/http-transport.ts';
import type { LiveObject } from '../../src/adapters/kube/kube-object.ts';
import type { ObjectScope } from '../../src/adapters/kube/object-client-interface.ts';
import { type ResourceType, resourcePath } from '../../src/adapters/kube/resource-type.ts';
import { lazyIssuer } from '../../src/adapters/pki/lazy-issuer.ts';
import { ETCD_CLUSTER } from '../../src/api/custom-resource-kinds.ts';
import type { EtcdClusterSpec } from '../../src/api/types/etcd-cluster.ts';
import { createOperatorMetrics } from '../../src/operator/operator-metrics.ts';
import { runControllers } from '../../src/operator/run-controllers.ts';
import { APPLIED_KINDS } from '../../src/resources/kubernetes-resource-kinds.ts';
import { CLUSTER_LABEL } from '../../src/resources/labels.ts';
import { PORTS } from '../../src/resources/ports.ts';
import { pause } from '../../src/runtime/abort-signals.ts';
import { systemClock } from '../../src/runtime/clock.ts';
import { createHttpClient } from '../../src/runtime/http-client.ts';
import { someSettings } from '../resources/resolved-spec-fixture.ts';
import { type CapturedLog, captureLog } from '../support/captured-log.ts';
import {
  type FakeKubernetes,
  type FakeKubernetesOptions,
  startFakeKubernetes,
} from '../support/fake-kubernetes.ts';
import {
  type RealApiServer,
  type RealApiServerOptions,
  startRealApiServer,
} from '../support/real-api-server.ts';
import { createRealApiClient, type RealApiClient, valueAt } from '../support/real-api-server-client.ts';
import { installKinds, START_TIMEOUT_MS } from '../support/real-api-server-kinds.ts';
import { seededRandom } from '../support/test-seed.ts';
import { type ObjectApi, type WatchedApi, watchApi } from '../support/watched-object-api.ts';
import { API } from './custom-resources.ts';

/** Much longer than any step takes on a busy machine. On a timeout, the error shows the last observed object. */
const WAIT_TIMEOUT_MS = 60_000;

export type OperatorTestbed = {
  readonly server: () => RealApiServer;
  readonly client: () => RealApiClient;
  /** Returns quorate's own client for the same server, with administrator access. */
  readonly api: () => ObjectApi;
  readonly played: () => FakeKubernetes;
  /** The errors in the fake controllers. */
  readonly controllerErrors: readonly string[];
  /** Creates a namespace. */
  readonly namespace: () => Promise<string>;
};

/** Starts an API server with the CRDs, and the fake controllers, before the tests of a file. */
export function setUpOperatorTestbed(
  options: Partial<FakeKubernetesOptions> = {},
  serverOptions: RealApiServerOptions = {},
): OperatorTestbed {
  const undo = new AsyncDisposableStack();
  const controllerErrors: string[] = [];
  let started: Started | undefined;
  const testbed = (): Started => {
    assert.ok(started !== undefined);
    return started;
  };
  before(
    async () => {
      const server = undo.use(
        await startRealApiServer(AbortSignal.timeout(START_TIMEOUT_MS), process.env, serverOptions),
      );
      const client = undo.use(createRealApiClient(server));
      await installKinds(client);
      const onError = (cluster: string, error: unknown): void => {
        controllerErrors.push(`${cluster}: ${error instanceof Error ? error.message : String(error)}`);
      };
      const played = undo.use(await startFakeKubernetes({ server, onError, ...options }));
      const transport = transportTo(server, {});
      undo.defer(() => transport.close());
      const api = createHttpObjectApi({ transport, fieldManager: 'test-admin' });
      started = { server, client, api, played };
    },
    { timeout: START_TIMEOUT_MS },
  );
  after(() => undo.disposeAsync());
  return {
    server: () => testbed().server,
    client: () => testbed().client,
    api: () => testbed().api,
    played: () => testbed().played,
    controllerErrors,
    namespace: async () => {
      const name = `test-${randomBytes(6).toString('hex')}`;
      const { status } = await testbed().client.send('POST', '/api/v1/namespaces', { metadata: { name } });
      assert.equal(status, 201);
      return name;
    },
  };
}

type Started = {
  readonly server: RealApiServer;
  readonly client: RealApiClient;
  readonly api: ObjectApi;
  readonly played: FakeKubernetes;
};

export type StartedOperator = {
  readonly watched: WatchedApi;
  readonly log: CapturedLog;
  /** Resolves once the operator has synced its caches and is reconciling. */
  readonly ready: Promise<void>;
  /** Stops the operator gracefully and waits until it has stopped. */
  readonly stop: () => Promise<void>;
  /** Stops the operator as SIGKILL would: none of its later calls reach the API server. */
  readonly kill: () => Promise<void>;
};

export type OperatorOptions = {
  readonly namespaces?: readonly string[];
  /** The user that the operator impersonates. Defaults to an administrator. */
  readonly user?: string;
  /** Called before the operator makes its first API call. */
  readonly onStart?: (watched: WatchedApi) => void;
};

/** Starts an operator that runs until it is stopped or the test ends. */
export function startOperator(
  t: TestContext,
  testbed: OperatorTestbed,
  options: OperatorOptions = {},
): StartedOperator {
  const server = testbed.server();
  const { namespaces, user } = options;
  const transport = transportTo(server, user === undefined ? {} : { 'impersonate-user': user });
  const watched = watchApi(createHttpObjectApi({ transport, fieldManager: 'quorate' }));
  options.onStart?.(watched);
  const http = createHttpClient();
  const stopping = new AbortController();
  const log = captureLog();
  const ready = Promise.withResolvers<void>();
  const ended = runControllers(
    {
      api: watched.api,
      http,
      agentPort: PORTS.agent,
      agentTlsPort: PORTS.agentTls,
      issuer: lazyIssuer,
      openAuthClient,
      settings: someSettings({ kubernetesMinor: 34 }),
      secretsAccess: undefined,
      namespaces,
      workers: 8,
      instance: `operator-${randomBytes(3).toString('hex')}`,
      metrics: createOperatorMetrics(() => 0),
      clock: systemClock,
      random: seededRandom,
      logger: log.logger,
      onReady: () => ready.resolve(),
    },
    stopping.signal,
  );
  const stop = async (): Promise<void> => {
    stopping.abort();
    await ended;
    await http.close();
    await transport.close();
  };
  const kill = (): Promise<void> => {
    watched.cut();
    return stop();
  };
  t.after(stop);
  return { watched, log, ready: ready.promise, stop, kill };
}

function transportTo(server: RealApiServer, headers: Readonly<Record<string, string>>): ApiTransport {
  const all = { authorization: `Bearer ${server.token}`, ...headers };
  return createHttpTransport({
    server: server.url,
    namespace: undefined,
    read: async () => ({ headers: all, tls: { ca: server.ca } }),
  });
}

/** An EtcdCluster on the API server, with the actions of a user. */
export type ClusterHandle = {
  readonly namespace: string;
  readonly name: string;
  /** `NAMESPACE/NAME`. */
  readonly key: string;
  /** Reads the current object. */
  readonly read: () => Promise<unknown>;
  /** Merges `change` into the object and returns the new generation. */
  readonly edit: (change: object) => Promise<number>;
  /** Deletes the object. `options` are the meta/v1 DeleteOptions of the request. */
  readonly remove: (options?: object) => Promise<void>;
  /** Waits until the object matches. On a timeout, the error shows its last status. */
  readonly until: (what: string, matches: (cluster: unknown) => boolean) => Promise<unknown>;
  /** Waits until the status reports that the cluster matches its current spec. */
  readonly untilSettled: () => Promise<unknown>;
  /** Waits until the object is gone. */
  readonly gone: () => Promise<void>;
};

export async function createCluster(
  testbed: OperatorTestbed,
  namespace: string,
  name: string,
  spec: EtcdClusterSpec = {},
  annotations: Readonly<Record<string, string>> = {},
): Promise<ClusterHandle> {
  const client = testbed.client();
  const collection = `${API}/namespaces/${namespace}/etcdclusters`;
  const object = {
    apiVersion: 'etcd.etcd.io/v1alpha1',
    kind: 'EtcdCluster',
    metadata: { name, annotations },
    spec,
  };
  const created = await client.send('POST', collection, object);
  assert.equal(created.status, 201, JSON.stringify(created.body));
  const path = `${collection}/${name}`;
  const uid = valueAt(created.body, 'metadata.uid');
  const until: ClusterHandle['until'] = (what, matches) =>
    untilObject(
      client,
      collection,
      `${name} to be ${what}`,
      (each) => valueAt(each, 'metadata.uid') === uid && matches(each),
    );
  return {
    namespace,
    name,
    key: `${namespace}/${name}`,
    read: async () => (await client.send('GET', path)).body,
    edit: async (change) => {
      const contentType = 'application/merge-patch+json';
      const edited = await client.send('PATCH', path, change, { contentType });
      assert.equal(edited.status, 200, JSON.stringify(edited.body));
      return Number(valueAt(edited.body, 'metadata.generation'));
    },
    remove: async (options) => {
      const removed = await client.send('DELETE', path, options);
      assert.equal(removed.status, 200, JSON.stringify(removed.body));
    },
    until,
    untilSettled: () => until('settled', isSettled),
    gone: () => untilGone(testbed, { namespace }, String(uid)),
  };
}

function untilGone(
  testbed: OperatorTestbed,
  { namespace }: Pick<ClusterHandle, 'namespace'>,
  uid: string,
): Promise<void> {
  return untilOnly(testbed.api(), ETCD_CLUSTER, { namespace }, ({ metadata }) => metadata.uid !== uid);
}

/** Waits until no object of this type has the label of this cluster. */
export function untilNone(
  testbed: OperatorTestbed,
  type: ResourceType,
  { namespace, name }: Pick<ClusterHandle, 'namespace' | 'name'>,
): Promise<void> {
  const labelSelector = `${CLUSTER_LABEL}=${name}`;
  return untilOnly(testbed.api(), type, { namespace, labelSelector }, () => false);
}

/** Waits until only objects for which `mayStay` is true remain in `scope`. */
async function untilOnly(
  api: ObjectApi,
  type: ResourceType,
  scope: ObjectScope,
  mayStay: (object: LiveObject) => boolean,
): Promise<void> {
  const signal = AbortSignal.timeout(WAIT_TIMEOUT_MS);
  const page = await api.list(type, { ...scope, limit: 500 }, signal);
  assert.ok(page.kind === 'done', JSON.stringify(page));
  const { items, resourceVersion } = page.value;
  const left = new Set(items.filter((item) => !mayStay(item)).map(({ metadata }) => metadata.uid));
  if (left.size === 0) {
    return;
  }
  const query = { ...scope, resourceVersion, timeoutSeconds: 600, silenceMsMax: 600_000 };
  for await (const event of api.watch(type, query, signal)) {
    if (event.kind === 'deleted' && left.delete(event.object.metadata.uid) && left.size === 0) {
      return;
    }
  }
  throw new Error(`waited for each ${type.kind} of ${scope.namespace} to be gone`);
}

/** Returns whether the status is current, Ready is True, and no change is in progress. */
export function isSettled(cluster: unknown): boolean {
  const generation = valueAt(cluster, 'metadata.generation');
  return (
    valueAt(cluster, 'status.observedGeneration') === generation &&
    conditionOf(cluster, 'Ready')?.status === 'True' &&
    conditionOf(cluster, 'Progressing')?.status === 'False'
  );
}

export type SeenCondition = {
  readonly status: unknown;
  readonly reason: unknown;
  readonly message: unknown;
};

export function conditionOf(object: unknown, type: string): SeenCondition | undefined {
  const conditions = valueAt(object, 'status.conditions');
  const found = Array.isArray(conditions)
    ? conditions.find((condition) => valueAt(condition, 'type') === type)
    : undefined;
  return found === undefined
    ? undefined
    : {
        status: valueAt(found, 'status'),
        reason: valueAt(found, 'reason'),
        message: valueAt(found, 'message'),
      };
}

/** Watches `collection` until one of its objects matches. Restarts the watch whenever it is interrupted. */
export async function untilObject(
  client: RealApiClient,
  collection: string,
  what: string,
  matches: (object: unknown) => boolean,
): Promise<unknown> {
  const signal = AbortSignal.timeout(WAIT_TIMEOUT_MS);
  let last: unknown;
  const check = (object: unknown): boolean => {
    last = object;
    return matches(object);
  };
  for (;;) {
    try {
      return await client.until(collection, check, signal);
    } catch (cause) {
      if (signal.aborted) {
        const seen = JSON.stringify(valueAt(last, 'status') ?? last, null, 1);
        throw new Error(`timed out waiting for ${what}; the last observed object was:\n${seen}`, { cause });
      }
      await pause(WATCH_AGAIN_MS, signal);
    }
  }
}

/** The delay before a new watch. A starting API server closes watches of kinds that it has not loaded yet. */
const WATCH_AGAIN_MS = 100;

/** Returns the objects of a collection, such as `/api/v1/namespaces/a/pods`. */
export async function listAt(client: RealApiClient, collection: string): Promise<readonly unknown[]> {
  const { status, body } = await client.send('GET', collection);
  assert.equal(status, 200, JSON.stringify(body));
  const items = valueAt(body, 'items');
  assert.ok(Array.isArray(items));
  return items;
}

export type SeenEvent = { readonly reason: string; readonly message: string; readonly count: number };

/** Returns the Events about this cluster. */
export async function eventsOf(client: RealApiClient, cluster: ClusterHandle): Promise<readonly SeenEvent[]> {
  const all = await listAt(client, `/api/v1/namespaces/${cluster.namespace}/events`);
  return all
    .filter((event) => valueAt(event, 'involvedObject.name') === cluster.name)
    .map((event) => ({
      reason: String(valueAt(event, 'reason')),
      message: String(valueAt(event, 'message')),
      count: Number(valueAt(event, 'count')),
    }));
}

/** Returns the path of the child object with this type and name. */
export function pathIn(
  { namespace }: Pick<ClusterHandle, 'namespace'>,
  type: ResourceType,
  name: string,
): string {
  return resourcePath(type, { namespace, name });
}

/** Returns the existing objects that the operator created for a cluster, keyed by `KIND/NAME`. */
export async function objectsOf(
  client: RealApiClient,
  { namespace, name }: Pick<ClusterHandle, 'namespace' | 'name'>,
): Promise<ReadonlyMap<string, unknown>> {
  const found = new Map<string, unknown>();
  for (const type of APPLIED_KINDS) {
    const path = `${resourcePath(type, { namespace })}?labelSelector=${CLUSTER_LABEL}=${name}`;
    for (const object of await listAt(client, path)) {
      found.set(`${type.kind}/${valueAt(object, 'metadata.name')}`, object);
    }
  }
  return found;
}

/** Returns the names of the existing Pods of a cluster, sorted. */
export async function podsOf(
  client: RealApiClient,
  { namespace, name }: ClusterHandle,
): Promise<readonly string[]> {
  const path = `/api/v1/namespaces/${namespace}/pods?labelSelector=${CLUSTER_LABEL}=${name}`;
  return (await listAt(client, path)).map((pod) => String(valueAt(pod, 'metadata.name'))).toSorted();
}

/** Returns the names of the PVCs of a cluster. */
export async function claimsOf(
  client: RealApiClient,
  { namespace, name }: ClusterHandle,
): Promise<readonly string[]> {
  const path = `/api/v1/namespaces/${namespace}/persistentvolumeclaims?labelSelector=${CLUSTER_LABEL}=${name}`;
  return (await listAt(client, path)).map((claim) => String(valueAt(claim, 'metadata.name'))).toSorted();
}

/** Returns the names in `status.members`. */
export function membersIn(cluster: unknown): readonly string[] {
  const members = valueAt(cluster, 'status.members');
  return Array.isArray(members) ? members.map((member) => String(valueAt(member, 'name'))) : [];
}

/** Waits for an Event with this reason about the cluster. Events are written shortly after the status. */
export function untilEvent(
  testbed: OperatorTestbed,
  cluster: ClusterHandle,
  reason: string,
): Promise<unknown> {
  const events = `/api/v1/namespaces/${cluster.namespace}/events`;
  return untilObject(
    testbed.client(),
    events,
    `the Event ${reason}`,
    (event) => valueAt(event, 'involvedObject.name') === cluster.name && valueAt(event, 'reason') === reason,
  );
}

/** Creates a Warning Event about an object, as a Kubernetes controller would. */
export async function emitWarning(
  testbed: OperatorTestbed,
  { apiVersion, kind }: ResourceType,
  object: unknown,
  reason: string,
  message: string,
): Promise<void> {
  const { namespace, name, uid } = Object(valueAt(object, 'metadata'));
  const now = new Date().toISOString().replace(/\.\d+Z$/, 'Z');
  const event = {
    metadata: { name: `${name}.warning`, namespace },
    involvedObject: { apiVersion, kind, namespace, name, uid },
    ...{ type: 'Warning', reason, message, count: 1, firstTimestamp: now, lastTimestamp: now },
    source: { component: `${kind.toLowerCase()}-controller` },
  };
  const path = `/api/v1/namespaces/${namespace}/events`;
  const { status, body } = await testbed.client().send('POST', path, event);
  assert.equal(status, 201, JSON.stringify(body));
}

/**
 * Waits until the clock of the API server reaches the next second. Creation timestamps have whole seconds, so objects
 * created afterwards are then strictly newer.
 */
export async function untilNextSecond(testbed: OperatorTestbed, namespace: string): Promise<void> {
  const path = `/api/v1/namespaces/${namespace}/configmaps`;
  const now = async (): Promise<unknown> => {
    const { body } = await testbed.client().send('POST', path, { metadata: { generateName: 'age-' } });
    return valueAt(body, 'metadata.creationTimestamp');
  };
  const first = await now();
  while ((await now()) === first) {
    // No delay is needed, because each request takes a few milliseconds.
  }
}
