/** The steps with which `operator-rbac.test.ts` makes the operator use its permissions for clusters and Secrets. */

import assert from 'node:assert/strict';
import { RELEASE_NAMESPACE } from '../../scripts/chart/render-install.ts';
import { ABANDON_SOURCE_ANNOTATION } from '../../src/api/annotations.ts';
import { newMigrationRecord } from '../../src/model/migration/migration-record.ts';
import { CONFIG_MAP, STATEFUL_SET } from '../../src/resources/kubernetes-resource-kinds.ts';
import { BACKUP_CASES } from '../api/backup-cases.ts';
import { RESTORE_CASES } from '../api/restore-cases.ts';
import { valueAt } from '../support/real-api-server-client.ts';
import { type ClusterHandle, conditionOf, createCluster, untilNone, untilObject } from './cluster-handle.ts';
import { untilNextSecond } from './cluster-objects-and-events.ts';
import { API, anObject, create, messageOf } from './custom-resources.ts';
import type { OperatorTestbed } from './operator-fixture.ts';
import { untilDeleted } from './until-deleted.ts';

const RBAC = '/apis/rbac.authorization.k8s.io/v1';

export const NAME = 'quorate-operator';
export const OPERATOR_REF = { namespace: RELEASE_NAMESPACE, name: NAME };

/** Makes the operator create, update and delete every kind of object, list Events, and repeat an Event. */
export async function growAndShrink(testbed: OperatorTestbed, namespace: string): Promise<void> {
  const key = `${namespace}/demo`;
  testbed.played().hold(key, 'controller', 'demo');
  const cluster = await createCluster(testbed, namespace, 'demo', { size: 1 });
  const sets = `/apis/apps/v1/namespaces/${namespace}/statefulsets`;
  await untilObject(
    testbed.client(),
    sets,
    'the StatefulSet',
    (each) => valueAt(each, 'metadata.name') === 'demo',
  );
  const generation = await cluster.edit({ spec: { clientService: { annotations: { a: 'b' } } } });
  // For a StatefulSet without Pods, a reconcile lists Events before it writes the status.
  await cluster.until('reconciled', (each) => valueAt(each, 'status.observedGeneration') === generation);
  testbed.played().release(key, 'controller', 'demo');
  await cluster.untilSettled();
  const rolling = { podTemplate: { metadata: { annotations: { a: 'b' } } } };
  for (const spec of [
    { size: 3, security: { networkPolicy: true }, ...rolling },
    { size: 1, security: { networkPolicy: false } },
    { size: 3 },
  ]) {
    await cluster.edit({ spec });
    await cluster.untilSettled();
  }
  await cluster.edit({ spec: { size: 1, storage: { retentionPolicy: { whenScaled: 'Delete' } } } });
  await cluster.untilSettled();
  await untilDeleted(testbed.client(), `/api/v1/namespaces/${namespace}/persistentvolumeclaims/data-demo-2`);
  await cluster.edit({ spec: { recovery: { generation: 2, from: 'Survivor' } } });
  const restores = `${API}/namespaces/${namespace}/etcdrestores`;
  await untilObject(
    testbed.client(),
    restores,
    'a recovery that is rejected because the cluster has quorum',
    (each) => /QuorumServes/.test(JSON.stringify(valueAt(each, 'status.conditions'))),
  );
  await cluster.remove();
  await cluster.gone();
  for (const type of [CONFIG_MAP, STATEFUL_SET]) {
    await untilNone(testbed, type, cluster);
  }
}

/** Makes the operator find and label a PVC that is older than its cluster. */
export async function findOldVolume(testbed: OperatorTestbed, namespace: string): Promise<void> {
  const claim = {
    metadata: { name: 'data-old-0' },
    spec: {
      accessModes: ['ReadWriteOnce'],
      resources: { requests: { storage: '10Gi' } },
      volumeName: 'older-than-the-cluster',
    },
  };
  const claims = `/api/v1/namespaces/${namespace}/persistentvolumeclaims`;
  const made = await testbed.client().send('POST', claims, claim);
  assert.equal(made.status, 201, messageOf(made));
  await untilNextSecond(testbed, namespace);
  const cluster = await createCluster(testbed, namespace, 'old', { size: 1 });
  await cluster.untilSettled();
}

/** Makes the operator report a backup and a restore that refer to missing objects. */
export async function reportMissingReferences(testbed: OperatorTestbed, namespace: string): Promise<void> {
  for (const [kind, plural, cases, reason] of [
    ['EtcdBackup', 'etcdbackups', BACKUP_CASES, 'ClusterMissing'],
    ['EtcdRestore', 'etcdrestores', RESTORE_CASES, 'BackupMissing'],
  ] as const) {
    const spec = cases.find(({ breaks }) => breaks === undefined)?.object.spec;
    const made = await create(
      testbed.client(),
      anObject(kind, { metadata: { name: 'one', namespace }, spec }),
    );
    assert.equal(made.status, 201, messageOf(made));
    await untilObject(
      testbed.client(),
      `${API}/namespaces/${namespace}/${plural}`,
      'reported',
      (each) => conditionOf(each, 'Ready')?.reason === reason,
    );
  }
}

/**
 * Denies and then grants access to Secrets. Makes the operator create and rotate a CA, and request a certificate from
 * an issuer.
 */
export async function manageSecrets(testbed: OperatorTestbed, namespace: string): Promise<void> {
  // Fake agents do not support TLS, and a CA is rotated only if every Pod reports, so the cluster gets no Pods.
  testbed.played().hold(`${namespace}/tls`, 'controller', 'tls');
  const cluster = await createCluster(testbed, namespace, 'tls', {
    security: { tls: { enabled: true, autoTLS: true } },
  });
  await cluster.until('refused', (each) => conditionOf(each, 'TLSReady')?.reason === 'SecretsForbidden');
  const binding = {
    metadata: { name: `${NAME}-secrets` },
    roleRef: { apiGroup: 'rbac.authorization.k8s.io', kind: 'ClusterRole', name: `${NAME}-secrets` },
    subjects: [{ kind: 'ServiceAccount', ...OPERATOR_REF }],
  };
  const bound = await testbed.client().send('POST', `${RBAC}/namespaces/${namespace}/rolebindings`, binding);
  assert.equal(bound.status, 201, messageOf(bound));
  const first = await untilCaVersion(testbed, cluster, () => true);
  await cluster.edit({ metadata: { annotations: { 'etcd.etcd.io/rotate-authority': 'now' } } });
  await untilCaVersion(testbed, cluster, (version) => version !== first);
  const issued = await createCluster(testbed, namespace, 'issued', {
    security: { tls: { issuerRef: { name: 'house' } } },
  });
  const certificates = `/apis/cert-manager.io/v1/namespaces/${namespace}/certificates`;
  await untilObject(testbed.client(), certificates, 'the Certificate', () => true);
  // cert-manager leaves its Secrets behind, unless the Certificate owns them.
  await untilObject(
    testbed.client(),
    `/api/v1/namespaces/${namespace}/secrets`,
    'the Secret of the Certificate',
    (each) => valueAt(each, 'metadata.ownerReferences.0.kind') === 'Certificate',
  );
  // By then, the API server has responded, so the call is in its audit log.
  await issued.until('reported', (each) => conditionOf(each, 'TLSReady')?.status === 'False');
}

/** Waits until the resource version of the CA's Secret matches, and returns that version. */
async function untilCaVersion(
  testbed: OperatorTestbed,
  { namespace, name }: ClusterHandle,
  matches: (resourceVersion: unknown) => boolean,
): Promise<unknown> {
  const secret = await untilObject(
    testbed.client(),
    `/api/v1/namespaces/${namespace}/secrets`,
    'the CA',
    (each) =>
      valueAt(each, 'metadata.name') === `${name}-ca` && matches(valueAt(each, 'metadata.resourceVersion')),
  );
  return valueAt(secret, 'metadata.resourceVersion');
}

/** Deletes a paused migration whose members cannot leave, so that the operator reads the namespace. */
export async function deleteMigratingCluster(testbed: OperatorTestbed, namespace: string): Promise<void> {
  const endpoints = ['http://old:2379'];
  const cluster = await createCluster(testbed, namespace, 'moving', { migration: { endpoints } });
  await cluster.until('checking', (each) => valueAt(each, 'status.migration.state') === 'Checking');
  const members = [{ name: 'old-0', peerUrl: 'http://old-0.old:2380', clientUrl: 'http://old-0.old:2379' }];
  const clusterUid = valueAt(await cluster.read(), 'metadata.uid');
  const data = {
    record: JSON.stringify({ phase: 'Formed', clusterUid, generation: 1, maxLearners: 1, clusterId: 'c1' }),
    migration: JSON.stringify({ ...newMigrationRecord(endpoints, 1, ''), state: 'Paused', members }),
  };
  const path = `/api/v1/namespaces/${namespace}/configmaps/moving-formation`;
  const contentType = 'application/merge-patch+json';
  const paused = await testbed.client().send('PATCH', path, { data }, { contentType });
  assert.equal(paused.status, 200, messageOf(paused));
  await cluster.until('paused', (each) => valueAt(each, 'status.migration.sourceMembers.0') !== undefined);
  await cluster.remove();
  await cluster.until('pending', (each) =>
    /deletion is pending/.test(String(valueAt(each, 'status.message'))),
  );
  await cluster.edit({ metadata: { annotations: { [ABANDON_SOURCE_ANNOTATION]: 'true' } } });
  await cluster.gone();
}
