/** Creates EtcdClusters on a real API server, and waits for their objects to change. */

import assert from 'node:assert/strict';
import type { ObjectScope } from '../../src/adapters/kube/object-client-interface.ts';
import type { ResourceType } from '../../src/adapters/kube/resource-type.ts';
import { ETCD_CLUSTER } from '../../src/api/custom-resource-kinds.ts';
import type { EtcdClusterSpec } from '../../src/api/types/etcd-cluster.ts';
import { CLUSTER_LABEL } from '../../src/resources/labels.ts';
import { pause } from '../../src/runtime/abort-signals.ts';
import type { AnyLiveObject } from '../support/any-object.ts';
import { type RealApiClient, valueAt } from '../support/real-api-server-client.ts';
import type { ObjectApi } from '../support/watched-object-api.ts';
import { API } from './custom-resources.ts';
import type { OperatorTestbed } from './operator-fixture.ts';

/** Much longer than any step takes on a busy machine. On a timeout, the error shows the last observed object. */
const WAIT_TIMEOUT_MS = 60_000;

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
  mayStay: (object: AnyLiveObject) => boolean,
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
function isSettled(cluster: unknown): boolean {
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
