/** Tests the optional NetworkPolicy, and backups and restores that refer to missing objects. */
import assert from 'node:assert/strict';
import { e2eTest } from './support/e2e-test.ts';
import { assertInvariants } from './support/oracle.ts';
import { applyCluster } from './support/test-cluster.ts';
import { startWriter } from './support/writer.ts';

/** The timeout for changes that the operator applies immediately. */
const TIMEOUT = '--timeout=60s';

e2eTest(
  'the NetworkPolicy is created and deleted as the spec changes, and no Pod is replaced',
  { minutes: 6, lenient: 'a strict namespace denies all traffic to a cluster without its policy' },
  async (testbed) => {
    const cluster = await applyCluster(testbed, { spec: { size: 1 } });
    await cluster.untilSettled({ size: 1 });
    const writer = await startWriter(cluster);
    const before = cluster.pods().map(({ uid }) => uid);
    const { kubectl } = cluster.space;
    await cluster.edit({ security: { networkPolicy: true } });
    await kubectl.must(['wait', 'networkpolicy/demo', '--for=create', TIMEOUT], { timeoutMs: 90_000 });
    await cluster.edit({ security: { networkPolicy: false } });
    await kubectl.must(['wait', 'networkpolicy/demo', '--for=delete', TIMEOUT], { timeoutMs: 90_000 });
    await cluster.untilSettled({ size: 1 });
    assert.deepEqual(
      cluster.pods().map(({ uid }) => uid),
      before,
    );
    await writer.untilMore(20);
    await assertInvariants(cluster, { size: 1, writer });
  },
);

const DANGLING_OBJECTS = [
  {
    kind: 'EtcdBackup',
    spec: { clusterName: 'demo', storageType: 'S3', s3: { bucket: 'backups' } },
    reason: 'ClusterMissing',
  },
  { kind: 'EtcdRestore', spec: { clusterName: 'demo', backupName: 'other' }, reason: 'BackupMissing' },
] as const;

e2eTest(
  'a backup and a restore report that the object they refer to is missing',
  { minutes: 3 },
  async ({ space: { kubectl } }) => {
    for (const { kind, spec, reason } of DANGLING_OBJECTS) {
      const object = { apiVersion: 'etcd.etcd.io/v1alpha1', kind, metadata: { name: 'one' }, spec };
      await kubectl.must(['apply', '-f', '-'], { input: JSON.stringify(object) });
      const name = `${kind.toLowerCase()}/one`;
      await kubectl.must(['wait', name, '--for=condition=Ready=False', TIMEOUT], { timeoutMs: 90_000 });
      const path = `jsonpath={.status.conditions[?(@.type=="Ready")].reason}`;
      assert.equal(await kubectl.must(['get', name, '-o', path]), reason);
    }
  },
);
