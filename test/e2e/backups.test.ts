/** Takes a backup with an EtcdBackup, checks the stored files, and restores the backup with an EtcdRestore. */

import assert from 'node:assert/strict';
import { parseManifest } from '../../src/backup-catalog/manifest.ts';
import { backUp, keysOf, put, putWithLease, readFile, restore } from './support/backup-steps.ts';
import { e2eTest } from './support/e2e-test.ts';
import { assertInvariants } from './support/oracle.ts';
import { applyCluster, clusterOf, templateOf } from './support/test-cluster.ts';
import type { TestNamespace } from './support/testbed.ts';

e2eTest(
  'a backup that is applied is stored encrypted, together with its manifest',
  { minutes: 8 },
  async (testbed) => {
    const cluster = await applyCluster(testbed, { spec: { size: 3 } });
    await cluster.untilSettled({ size: 3 });
    await put(cluster, 'kept', 'yes');
    const { space } = cluster;
    const status = await backUp(cluster, 'before-lunch');
    assert.equal(status.conditions?.[0]?.reason, 'Completed');
    const file = status.storagePath ?? '';
    assert.match(file, /^\/backups\/etcd\/.*\.db\.zst\.enc$/);
    const manifest = parseManifest(await readFile(cluster, file.replace(/\.db\.zst\.enc$/, '.json')));
    assert.ok('format' in manifest);
    assert.equal(manifest.cluster.uid, cluster.object().metadata.uid);
    assert.deepEqual(
      [manifest.stored.sha256, manifest.stored.bytes, manifest.etcd.revision],
      [status.sha256, status.backupSize, status.etcdRevision],
    );
    testbed.note(`${status.snapshotSize} bytes of etcd were stored as ${status.backupSize}`);

    await space.kubectl.must(['delete', 'etcdbackup', 'before-lunch']);
    await untilGone(space, ['job', 'before-lunch-backup']);
    await readFile(cluster, file);
    await assertInvariants(cluster, { size: 3 });
  },
);

e2eTest(
  'a cluster gets back what it had in a backup, and the same backup restores into a new cluster',
  { minutes: 12 },
  async (testbed) => {
    const cluster = await applyCluster(testbed, { spec: { size: 3 } });
    await cluster.untilSettled({ size: 3 });
    await putWithLease(cluster, 'shop/kept', 'yes');
    const { space } = cluster;
    await backUp(cluster, 'good');
    await put(cluster, 'shop/later', 'lost');

    const startedMs = performance.now();
    await restore(space, 'back', { backupName: 'good', clusterName: 'demo', restoreType: 'Replace' });
    await cluster.untilSettled({ size: 3 });
    testbed.note(`replaced after ${((performance.now() - startedMs) / 1_000).toFixed(1)} s`);
    assert.deepEqual(await keysOf(cluster, 'shop/'), { 'shop/kept': 'yes' });
    const quarantined = ['demo-0', 'demo-1', 'demo-2'];
    const warnings = [{ about: 'EtcdCluster/demo', reason: 'MemberGivesUp', message: /DataDiscarded/ }];
    await assertInvariants(cluster, { size: 3, quarantined, warnings });

    const clusterTemplate = await templateOf(testbed, space, 'copy', { size: 1 });
    await restore(space, 'beside', { backupName: 'good', clusterName: 'copy', clusterTemplate });
    const copy = clusterOf(testbed, space, 'copy');
    await copy.untilSettled({ size: 1 });
    assert.deepEqual(await keysOf(copy, 'shop/'), { 'shop/kept': 'yes' });
    await assertInvariants(copy, { size: 1, warnings });
  },
);

async function untilGone({ kubectl }: TestNamespace, resource: readonly string[]): Promise<void> {
  await kubectl.must(['wait', '--for=delete', '--timeout=60s', ...resource], { timeoutMs: 70_000 });
}
