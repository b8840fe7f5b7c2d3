/** Tests that no other cause hides a missing RoleBinding for Secrets, with the RBAC permissions of install.yaml. */
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { before, describe, it, type TestContext } from 'node:test';
import { parseAllDocuments } from 'yaml';
import { POD } from '../../src/adapters/kube/resource-type.ts';
import { CONFIG_MAP, STATEFUL_SET } from '../../src/resources/kubernetes-resource-kinds.ts';
import { valueAt } from '../support/real-api-server-client.ts';
import { runProgram } from '../support/run-program.ts';
import { applyManifest } from './apply-manifest.ts';
import { type ClusterHandle, conditionOf, createCluster, untilNone, untilObject } from './cluster-handle.ts';
import { pathIn, untilNextSecond } from './cluster-objects-and-events.ts';
import { API, anObject, create, messageOf } from './custom-resources.ts';
import { kubeconfigFor } from './operator-config.ts';
import { setUpOperatorTestbed, startOperator } from './operator-fixture.ts';

const ROOT = join(import.meta.dirname, '..', '..');
const ACCESS = { clusterRole: 'quorate-operator-secrets', serviceAccount: 'quorate-system:quorate-operator' };
const COMMAND = `create rolebinding ${ACCESS.clusterRole} --clusterrole=${ACCESS.clusterRole} --serviceaccount=${ACCESS.serviceAccount}`;
const TLS = { security: { tls: { enabled: true } } };
const SOURCE = { storageType: 'Local', local: { claimName: 'shelf' }, path: 'a/b/20261201T000000Z-r1' };

const testbed = setUpOperatorTestbed();

/** Returns a namespace without the RoleBinding. The plugin finds no Deployment of the operator, like most users. */
async function setUp(t: TestContext): Promise<string> {
  const namespace = await testbed.namespace();
  const user = `system:serviceaccount:${ACCESS.serviceAccount}`;
  await startOperator(t, testbed, { namespaces: [namespace], user, secretsAccess: ACCESS }).ready;
  return namespace;
}

/** Checks the status message and the first line of `why`. */
async function assertReported(t: TestContext, cluster: ClusterHandle, ...member: string[]): Promise<void> {
  const { namespace, name } = cluster;
  const live = await cluster.until(
    'refused',
    (each) => conditionOf(each, 'TLSReady')?.reason === 'SecretsForbidden',
  );
  const message = String(valueAt(live, 'status.message'));
  assert.ok(message.endsWith(`run: kubectl --namespace ${namespace} ${COMMAND}`), message);
  const kubeconfig = await kubeconfigFor(t, testbed.server());
  const args = ['why', name, ...member, '--kubeconfig', kubeconfig, '-n', namespace];
  const { stdout } = await runProgram(join(ROOT, 'src', 'plugin', 'main.ts'), args);
  assert.match(
    stdout.split('\n')[0] ?? '',
    new RegExp(`RoleBinding is missing.*kubectl .*${namespace}.* ${COMMAND}$`),
  );
}

async function grantAccess(cluster: ClusterHandle): Promise<unknown> {
  const bound = await applyManifest(testbed.client(), {
    apiVersion: 'rbac.authorization.k8s.io/v1',
    kind: 'RoleBinding',
    metadata: { name: ACCESS.clusterRole, namespace: cluster.namespace },
    roleRef: { apiGroup: 'rbac.authorization.k8s.io', kind: 'ClusterRole', name: ACCESS.clusterRole },
    subjects: [{ kind: 'ServiceAccount', namespace: 'quorate-system', name: 'quorate-operator' }],
  });
  assert.ok(bound.status < 300, messageOf(bound));
  return cluster.until(
    'permitted',
    (each) => !JSON.stringify(valueAt(each, 'status')).includes('SecretsForbidden'),
  );
}

async function createBlockedCluster(namespace: string): Promise<ClusterHandle> {
  const earlier = await createCluster(testbed, namespace, 'demo', { size: 1 });
  await earlier.untilSettled();
  await earlier.remove();
  await earlier.gone();
  for (const type of [CONFIG_MAP, STATEFUL_SET]) {
    await untilNone(testbed, type, earlier);
  }
  await untilNextSecond(testbed, namespace);
  const cluster = await createCluster(testbed, namespace, 'demo', { size: 1 });
  await cluster.until(
    'blocked',
    (each) =>
      valueAt(each, 'status.members.0.reason') !== undefined &&
      conditionOf(each, 'Ready')?.reason === 'FormationBlocked',
  );
  return cluster;
}

describe('a missing RoleBinding for Secrets is reported first', () => {
  before(async () => {
    const objects = parseAllDocuments(readFileSync(join(ROOT, 'manifests', 'install.yaml'), 'utf8'))
      .map((document) => document.toJS())
      .filter(({ kind }) => /^(Namespace|ClusterRole|ClusterRoleBinding)$/.test(kind));
    for (const object of objects) {
      const answer = await applyManifest(testbed.client(), object);
      assert.ok(answer.status < 300, messageOf(answer));
    }
  });

  it('while the formation is blocked, and the other cause returns after access is granted', async (t) => {
    const cluster = await createBlockedCluster(await setUp(t));
    await cluster.edit({ spec: TLS });
    await assertReported(t, cluster);
    await assertReported(t, cluster, '0');
    assert.equal(conditionOf(await grantAccess(cluster), 'Ready')?.reason, 'FormationBlocked');
  });

  it('during the adoption of volumes with a password', async (t) => {
    const cluster = await createBlockedCluster(await setUp(t));
    await cluster.edit({
      metadata: { annotations: { 'etcd.etcd.io/adopt': 'true' } },
      spec: { security: { auth: { enabled: true, allowPlainText: true } } },
    });
    await assertReported(t, cluster);
  });

  it('before and during a migration', async (t) => {
    const namespace = await setUp(t);
    const migration = { endpoints: ['http://127.0.0.1:1'], skipBackup: true };
    const auth = {
      security: { auth: { enabled: true, allowPlainText: true, rootPasswordSecret: { name: 'root' } } },
    };
    await assertReported(t, await createCluster(testbed, namespace, 'early', { migration, ...auth }));
    const cluster = await createCluster(testbed, namespace, 'demo', { migration });
    await cluster.until(
      'migrating',
      (each) =>
        valueAt(each, 'status.currentReplicas') !== 0 && valueAt(each, 'status.phase') === 'Migrating',
    );
    await cluster.edit({ spec: auth });
    await assertReported(t, cluster);
    assert.equal(conditionOf(await cluster.read(), 'Ready')?.reason, 'SecretsForbidden');
  });

  it('after the data is lost', async (t) => {
    const cluster = await createCluster(testbed, await setUp(t), 'demo', { size: 1 });
    await cluster.untilSettled();
    testbed.played().volumes.clear();
    await testbed.client().send('DELETE', pathIn(cluster, POD, 'demo-0'));
    await cluster.until('without data', (each) => conditionOf(each, 'DataLost')?.status === 'True');
    await cluster.edit({ spec: TLS });
    await assertReported(t, cluster);
    assert.equal(conditionOf(await cluster.read(), 'DataLost')?.status, 'True');
  });

  it('during a restore, also in the status of the EtcdRestore', async (t) => {
    const namespace = await setUp(t);
    const cluster = await createCluster(testbed, namespace, 'demo', { size: 1 });
    await cluster.untilSettled();
    const spec = { clusterName: 'demo', restoreType: 'Replace', source: SOURCE };
    const made = await create(
      testbed.client(),
      anObject('EtcdRestore', { metadata: { name: 'back', namespace }, spec }),
    );
    assert.equal(made.status, 201, messageOf(made));
    await cluster.edit({ spec: TLS });
    await assertReported(t, cluster);
    await untilObject(
      testbed.client(),
      `${API}/namespaces/${namespace}/etcdrestores`,
      'the command',
      (each) => String(conditionOf(each, 'Ready')?.message).endsWith(COMMAND),
    );
  });
});
