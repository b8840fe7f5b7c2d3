/** Disaster recovery: only the object store is left, and the documented procedure is enough to restore the cluster. */
import assert from 'node:assert/strict';
import { applyBackup, KEY, keysOf, put, restore, untilComplete } from '../support/backup-steps.ts';
import { e2eTest } from '../support/e2e-test.ts';
import { assertInvariants } from '../support/oracle.ts';
import { applyS3Credentials, startS3Store } from '../support/s3-store.ts';
import { applyCluster, clusterOf, templateOf } from '../support/test-cluster.ts';

e2eTest(
  'a namespace is deleted with all its objects, and its cluster is restored from the bucket alone',
  { minutes: 12, namespaces: 2 },
  async (testbed) => {
    const [lost, space] = testbed.spaces;
    assert.ok(lost !== undefined && space !== undefined);
    const s3 = await startS3Store(testbed);
    const store = { storageType: 'S3', s3 } as const;
    await applyS3Credentials(lost);
    const cluster = await applyCluster(testbed, { space: lost, spec: { size: 1 } });
    await cluster.untilSettled({ size: 1 });
    await put(cluster, 'shop/kept', 'yes');
    await applyBackup(cluster, 'last', { ...store, local: undefined });
    await untilComplete(lost, 'etcdbackup', 'last');

    await testbed.kubectl.must(['delete', 'namespace', lost.namespace, '--timeout=240s'], {
      timeoutMs: 250_000,
    });
    await applyS3Credentials(space);
    await space.kubectl.must(['apply', '-f', '-'], { input: JSON.stringify(KEY) });
    const source = { ...store, path: `${lost.namespace}/demo/`, encryption: { keySecret: KEY.metadata } };
    const clusterTemplate = await templateOf(testbed, space, 'demo', { size: 3 });
    await restore(space, 'from-the-bucket', { clusterName: 'demo', source, clusterTemplate });
    const back = clusterOf(testbed, space, 'demo');
    await back.untilSettled({ size: 3 });
    assert.deepEqual(await keysOf(back, 'shop/'), { 'shop/kept': 'yes' });
    await assertInvariants(back, { size: 3 });
  },
);
