/** Tests restores whose object, name or cluster has existed before. */
import assert from 'node:assert/strict';
import { backUp, beginRestore, keysOf, put, restore } from './support/backup-steps.ts';
import { e2eTest } from './support/e2e-test.ts';
import { base64, callEtcd } from './support/etcd-request.ts';
import {
  BACKED_UP,
  CURRENT,
  createBackedUpCluster,
  REPLACE,
  readRestore,
  resultOf,
} from './support/restore-steps.ts';
import { TLS, withAuth } from './support/security-mode.ts';
import { openTerminal } from './support/terminal.ts';
import { clusterOf, type TestCluster, templateOf } from './support/test-cluster.ts';

async function revisionOf(cluster: TestCluster): Promise<number> {
  return Number(JSON.parse(await callEtcd(cluster, '/v3/kv/range', { key: base64('x') })).header.revision);
}

e2eTest(
  'a re-created restore does not run again, and a second one raises the revision',
  { minutes: 10 },
  async (testbed) => {
    const cluster = await createBackedUpCluster(testbed, { size: 1 });
    const { space } = cluster;
    await restore(space, 'undo', REPLACE);
    await put(cluster, 'shop/later', 'yes');
    const revision = await revisionOf(cluster);

    await space.kubectl.must(['delete', 'etcdrestore', 'undo']);
    await beginRestore(space, 'undo', REPLACE);
    assert.equal(await resultOf(space, 'undo'), 'Failed AlreadyRan');
    assert.deepEqual(await keysOf(cluster, 'shop/'), CURRENT);

    const shown = await openTerminal(testbed, testbed.folder).type(
      `kubectl etcd -n ${space.namespace} restore demo --backup good`,
      'demo',
    );
    assert.match(shown, /later writes.*discarded/);
    assert.deepEqual(await keysOf(cluster, 'shop/'), BACKED_UP);
    assert.ok((await revisionOf(cluster)) > revision);
  },
);

e2eTest('spec.recovery does not replace a cluster that has a quorum', { minutes: 6 }, async (testbed) => {
  const cluster = await createBackedUpCluster(testbed, { size: 1 });
  await cluster.edit({ recovery: { generation: 2, from: 'Backup', backupName: 'good' } });
  assert.equal(await resultOf(cluster.space, 'demo-recovery-g2'), 'Failed QuorumServes');
  await cluster.space.kubectl.must(['delete', 'etcdrestore', 'demo-recovery-g2']);
  await cluster.edit({ size: 3 });
  await cluster.untilSettled({ size: 3 });
  assert.equal(await cluster.space.kubectl.must(['get', 'etcdrestores', '-o', 'name']), '');
  assert.deepEqual(await keysOf(cluster, 'shop/'), CURRENT);
});

e2eTest(
  'a New restore onto old volumes serves the backup, and its name cannot be reused for another backup',
  { minutes: 10 },
  async (testbed) => {
    const cluster = await createBackedUpCluster(testbed, { size: 1, security: {} });
    const { space } = cluster;
    await backUp(cluster, 'newer');
    await space.kubectl.must(['delete', 'etcdcluster', 'demo']);
    const spec = {
      clusterName: 'demo',
      clusterTemplate: await templateOf(testbed, space, 'demo', { size: 1, security: {} }),
    };
    await beginRestore(space, 'again', { ...spec, backupName: 'good' });
    const command = await space.view.until(
      'the status says how to discard the old data',
      () => /etcd\.etcd\.io\/discard=\w+/.exec(space.view.cluster('demo')?.status?.message ?? '')?.[0],
    );
    await space.kubectl.must(['annotate', 'etcdcluster', 'demo', command]);
    assert.equal(await resultOf(space, 'again'), 'Completed Completed');
    assert.deepEqual(await keysOf(cluster, 'shop/'), BACKED_UP);

    await space.kubectl.must(['delete', 'etcdrestore', 'again']);
    await beginRestore(space, 'again', { ...spec, backupName: 'newer' });
    assert.equal(await resultOf(space, 'again'), 'Failed NameTaken');
  },
);

e2eTest(
  'a backup with users does not lock clients out of a cluster without users',
  { minutes: 10 },
  async (testbed) => {
    const { space } = await createBackedUpCluster(testbed, { size: 1, security: withAuth('demo') });
    const newCluster = (name: string, security: object) => ({
      backupName: 'good',
      clusterName: name,
      clusterTemplate: { size: 1, storage: { size: '1Gi' }, security: { ...security, networkPolicy: true } },
    });
    await restore(space, 'encrypted', newCluster('encrypted', TLS));
    const encrypted = clusterOf(testbed, space, 'encrypted');
    await encrypted.untilSettled({ size: 1 });
    assert.deepEqual(await keysOf(encrypted, 'shop/'), BACKED_UP);

    await beginRestore(space, 'plain', newCluster('plain', {}));
    assert.equal(await resultOf(space, 'plain'), 'Failed BackupNeedsTls');
    await space.view.until('the empty cluster is deleted', () => space.view.cluster('plain') === undefined);
  },
);

e2eTest(
  'a restore of keys respects the running quota, and can be repeated',
  { minutes: 10 },
  async (testbed) => {
    const cluster = await createBackedUpCluster(testbed, { size: 1, etcd: { quotaBackendBytes: '4Mi' } });
    const { space } = cluster;
    const terminal = openTerminal(testbed, testbed.folder);
    const plugin = (words: string) => terminal.type(`kubectl etcd -n ${space.namespace} ${words}`);

    await assert.rejects(plugin('restore demo --prefix= --yes'), /empty/);
    for (const _ of ['first', 'again']) {
      assert.match(await plugin('restore demo --prefix=shop/ --delete --yes'), /with the backup of \d{4}-/);
      assert.deepEqual(await keysOf(cluster, 'shop/'), BACKED_UP);
    }

    for (let index = 0; index < 30; index++) {
      await put(cluster, `large/${index}`, 'x'.repeat(50_000));
    }
    await backUp(cluster, 'large');
    await plugin('shell demo -- del --prefix large/');
    // The pause keeps the larger quota from reaching etcd.
    const patch = JSON.stringify({ spec: { pause: true, etcd: { quotaBackendBytes: '64Mi' } } });
    await space.kubectl.must(['patch', 'etcdcluster', 'demo', '--type=merge', '--patch', patch]);
    const spec = { ...REPLACE, restoreType: 'Keys', backupName: 'large', keys: { prefix: 'large/' } };
    for (const expected of [/the quota leaves/, /failed with reason .* never runs twice/]) {
      await beginRestore(space, 'undo', spec);
      assert.match(await resultOf(space, 'undo'), /^Failed/);
      assert.match((await readRestore(space, 'undo')).status?.conditions?.[0]?.message ?? '', expected);
      await space.kubectl.must(['delete', 'etcdrestore', 'undo']);
    }
    assert.deepEqual(await keysOf(cluster, 'large/'), {});
  },
);
