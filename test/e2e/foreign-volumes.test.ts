/** Adopts volumes in the layouts of other charts and operators. */

import assert from 'node:assert/strict';
import { e2eTest } from './support/e2e-test.ts';
import { BITNAMI, ROOT_PASSWORD, startForeignEtcd } from './support/foreign-etcd.ts';
import { openPage, runCommands } from './support/manual-page.ts';
import { membershipOf } from './support/migration-steps.ts';
import { applyCluster, clusterOf } from './support/test-cluster.ts';
import type { Testbed } from './support/testbed.ts';

const NAME = 'etcd';

function asRoot({ space }: Testbed, ...args: string[]): Promise<string> {
  return space.kubectl.must([
    'exec',
    'etcd-0',
    '--',
    'etcdctl',
    '--command-timeout=30s',
    '--dial-timeout=30s',
    `--user=root:${ROOT_PASSWORD}`,
    ...args,
  ]);
}

e2eTest(
  'three volumes with other PVC names, peer URLs and a separate WAL are adopted as the manual says',
  { minutes: 12 },
  async (testbed) => {
    const { view } = testbed.space;
    await startForeignEtcd(testbed, {
      ...BITNAMI,
      claim: 'etcd-data',
      variables: { ETCD_WAL_DIR: '/volume/wal' },
    });
    const { run, unrun } = openPage(testbed, 'how-to/adopting-volumes.md');
    await run('Stop the old cluster');
    await run('Create the EtcdCluster');
    const cluster = clusterOf(testbed, testbed.space, NAME);
    await cluster.edit({ security: { networkPolicy: true } });
    await view.until('the cluster refuses to start empty', () =>
      view.cluster(NAME)?.status?.conditions?.some(({ reason }) => reason === 'SimilarVolumesFound'),
    );
    assert.deepEqual(cluster.pods(), []);
    await run('Rename the PVCs');
    await run('Rename the PVCs');
    await run('Confirm the adoption');
    assert.deepEqual(unrun(), []);
    await cluster.untilSettled({ size: 3 });
    assert.match(await asRoot(testbed, 'get', 'greeting'), /hello/);
    assert.deepEqual((await asRoot(testbed, 'user', 'list')).trim().split('\n'), ['app', 'root']);
  },
);

e2eTest(
  'a volume with a root password says what it needs, is adopted, and gets TLS afterward',
  { minutes: 12 },
  async (testbed) => {
    const { view } = testbed.space;
    const source = await startForeignEtcd(testbed, { ...BITNAMI, size: 1 });
    const { clusterId } = await membershipOf(source.etcdctl);
    await openPage(testbed, 'how-to/adopting-volumes.md').run('Stop the old cluster');
    const spec = { size: 1, version: 'v3.5.35', storage: { size: '8Gi' }, security: {} };
    const cluster = await applyCluster(testbed, {
      name: NAME,
      spec,
      annotations: { 'etcd.etcd.io/adopt': 'true' },
    });
    const remedy = await view.until(
      'the status names the missing settings',
      () => /authentication enabled.*`(kubectl [^`]+)`/.exec(cluster.status().message ?? '')?.[1],
    );
    await runCommands(testbed, remedy);
    await cluster.untilSettled({ size: 1 });
    assert.equal(cluster.status().clusterID, clusterId);
    assert.match(await asRoot(testbed, 'get', 'greeting'), /hello/);
    assert.match(cluster.status().message ?? '', /unencrypted/);

    await cluster.edit({ security: { tls: { peerTLSEnabled: false }, auth: { allowPlainText: false } } });
    await view.until('TLS is enabled', () =>
      cluster.status().conditions?.some(({ reason }) => reason === 'Encrypted'),
    );
    await cluster.untilSettled({ size: 1 });
    assert.match(await runCommands(testbed, `kubectl etcd shell ${NAME} -- user list`), /app\nroot/);
  },
);
