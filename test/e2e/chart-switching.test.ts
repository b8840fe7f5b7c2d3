/** Moves a release from Bitnami's layout to the etcd chart, and from the chart to an EtcdCluster, while clients write. */

import assert from 'node:assert/strict';
import { e2eTest } from './support/e2e-test.ts';
import type { Layout } from './support/foreign-etcd.ts';
import { BITNAMI, ROOT_PASSWORD, startForeignEtcd } from './support/foreign-etcd.ts';
import { writeForeignChart } from './support/foreign-release.ts';
import { NAME, openRelease } from './support/helm-release.ts';
import { openPage, runCommands } from './support/manual-page.ts';
import { assertMoved, membershipOf, TARGET } from './support/migration-steps.ts';
import { runPlanUntilPaused } from './support/printed-plan.ts';
import { startTokenClient } from './support/token-client.ts';
import { startClients } from './support/unchanged-clients.ts';

const LAYOUT: Layout = { ...BITNAMI, name: NAME, headless: `${NAME}-headless` };

e2eTest(
  'a release with Bitnami’s layout switches to the chart, and an EtcdCluster takes it over',
  { minutes: 15 },
  async (testbed) => {
    const release = await openRelease(testbed);
    await release.helm('install', release.release, writeForeignChart(testbed, LAYOUT));
    const source = await startForeignEtcd(testbed, LAYOUT, true);
    const before = await membershipOf(source.etcdctl);
    let clients = await startClients(testbed, source, [`http://${NAME}:2379`]);

    release.change({
      version: LAYOUT.version,
      extraEnvVars: [
        { name: 'ETCD_HEARTBEAT_INTERVAL', value: '200' },
        { name: 'ETCD_ELECTION_TIMEOUT', value: '2000' },
      ],
    });
    await release.assertRefused({}, /autoCompactionRetention=60m/);
    release.change({ autoCompactionRetention: '60m' });
    await release.assertRefused({ auth: { rbac: { create: false } } }, /Set auth.rbac.create=true/);
    const tokens = await startTokenClient(testbed);
    const token = await tokens.logIn(NAME, ROOT_PASSWORD);
    await release.apply({});
    assert.equal(await tokens.use(NAME, token), 'accepted');
    // An old member does not transfer leadership before it stops, so etcd can cancel a watch.
    await clients.finishWrites();
    assert.deepEqual(await membershipOf(release.etcdctl), before);
    assert.equal(await release.secret(NAME, 'etcd-root-password'), ROOT_PASSWORD);
    assert.deepEqual((await release.etcdctl('user', 'list')).trim().split('\n'), ['app', 'root']);

    await testbed.space.kubectl.must(['delete', 'pod/clients', 'configmap/clients']);
    clients = await startClients(testbed, source, [`http://${NAME}:2379`]);
    const { run } = openPage(testbed, 'install/etcd-chart.md');
    await runPlanUntilPaused(testbed, await run('Move to the operator'));
    assert.equal(await tokens.use(`${TARGET}-client`, await tokens.logIn(NAME, ROOT_PASSWORD)), 'accepted');
    await runCommands(testbed, `kubectl etcd migrate ${TARGET} --cut-over --service ${NAME} --yes`);
    await testbed.space.kubectl.must(['delete', 'statefulset', NAME]);
    const patch = JSON.stringify([{ op: 'remove', path: '/spec/migration' }]);
    await testbed.space.kubectl.must(['patch', 'etcdcluster', TARGET, '--type=json', '--patch', patch]);
    await assertMoved(testbed, before.clusterId, clients);
    assert.equal(
      JSON.parse(await testbed.space.kubectl.must(['get', 'etcd', TARGET, '-o=json'])).spec.etcd
        .electionTimeoutMs,
      2_000,
    );
  },
);
