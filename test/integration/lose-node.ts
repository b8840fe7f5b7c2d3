import assert from 'node:assert/strict';
import type { RealApiClient } from '../support/real-api-server-client.ts';
import { valueAt } from '../support/real-api-server-client.ts';
import { createCluster } from './cluster-handle.ts';
import { messageOf } from './custom-resources.ts';
import type { OperatorTestbed } from './operator-fixture.ts';
import { untilDeleted } from './until-deleted.ts';

const HOSTNAME = 'kubernetes.io/hostname';
const MERGE = { contentType: 'application/merge-patch+json' };

/** Marks the node that has a member's volume as out of service, and waits until the operator deletes the PVC. */
export async function loseNode(testbed: OperatorTestbed, namespace: string): Promise<void> {
  const cluster = await createCluster(testbed, namespace, 'far', { size: 3 });
  await cluster.untilSettled();
  const client = testbed.client();
  const [claim, pod] = ['persistentvolumeclaims/data-far-2', 'pods/far-2'].map(
    (name) => `/api/v1/namespaces/${namespace}/${name}`,
  ) as [string, string];
  const uid = valueAt(await done(client.send('GET', claim)), 'metadata.uid');
  await makeNodeWithVolume(client, { namespace, name: 'data-far-2', uid });
  await done(client.send('PATCH', claim, { spec: { volumeName: 'on-a-lost-node' } }, MERGE));
  // Pause the fake StatefulSet controller, so that the test can re-create the Pod as unschedulable.
  testbed.played().hold(cluster.key, 'controller', cluster.name);
  const { metadata, spec } = (await done(client.send('GET', pod))) as Record<string, Record<string, unknown>>;
  await done(client.send('DELETE', pod));
  while ((await client.send('GET', pod)).status !== 404) {
    // The Pod terminates almost immediately.
  }
  const { name, labels, annotations, ownerReferences } = metadata ?? {};
  const { nodeName: _, ...unplaced } = spec ?? {};
  const successor = { metadata: { name, labels, annotations, ownerReferences }, spec: unplaced };
  await done(client.send('POST', `/api/v1/namespaces/${namespace}/pods`, successor));
  await done(client.send('PATCH', `${pod}/status`, { status: UNSCHEDULABLE }, MERGE));
  await untilDeleted(client, claim);
  testbed.played().release(cluster.key, 'controller', cluster.name);
}

const UNSCHEDULABLE = {
  conditions: [
    {
      type: 'PodScheduled',
      status: 'False',
      reason: 'Unschedulable',
      message: '0/1 nodes are available: 1 node(s) had volume node affinity conflict.',
    },
  ],
};

async function makeNodeWithVolume(client: RealApiClient, claimRef: object): Promise<void> {
  const taint = { key: 'node.kubernetes.io/out-of-service', value: 'nodeshutdown', effect: 'NoExecute' };
  const node = { metadata: { name: 'lost', labels: { [HOSTNAME]: 'lost' } }, spec: { taints: [taint] } };
  await done(client.send('POST', '/api/v1/nodes', node));
  const matchExpressions = [{ key: HOSTNAME, operator: 'In', values: ['lost'] }];
  const volume = {
    metadata: { name: 'on-a-lost-node' },
    spec: {
      capacity: { storage: '10Gi' },
      accessModes: ['ReadWriteOnce'],
      local: { path: '/data' },
      claimRef,
      nodeAffinity: { required: { nodeSelectorTerms: [{ matchExpressions }] } },
    },
  };
  await done(client.send('POST', '/api/v1/persistentvolumes', volume));
}

async function done(answered: ReturnType<RealApiClient['send']>): Promise<unknown> {
  const answer = await answered;
  assert.ok(answer.status < 300, messageOf(answer));
  return answer.body;
}
