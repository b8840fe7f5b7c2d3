/** Reads the objects and Events of a cluster on a real API server. */

import assert from 'node:assert/strict';
import { type ResourceType, resourcePath } from '../../src/adapters/kube/resource-type.ts';
import { APPLIED_KINDS } from '../../src/resources/kubernetes-resource-kinds.ts';
import { CLUSTER_LABEL } from '../../src/resources/labels.ts';
import { type RealApiClient, valueAt } from '../support/real-api-server-client.ts';
import { type ClusterHandle, untilObject } from './cluster-handle.ts';
import type { OperatorTestbed } from './operator-fixture.ts';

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
    type: 'Warning',
    reason,
    message,
    count: 1,
    firstTimestamp: now,
    lastTimestamp: now,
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
