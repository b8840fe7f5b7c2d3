/** Runs each migration page of the manual as written, while clients with the old addresses keep working. */

import assert from 'node:assert/strict';
import { e2eTest } from '../support/e2e-test.ts';
import { sortWarnings } from '../support/expected-warning.ts';
import type { ForeignEtcd, Layout } from '../support/foreign-etcd.ts';
import { BITNAMI, KAMAJI, PLAIN_SET, ROOT_PASSWORD, startForeignEtcd } from '../support/foreign-etcd.ts';
import { openPage, runCommands } from '../support/manual-page.ts';
import { assertMoved, membershipOf, stopNamedMembers, TARGET } from '../support/migration-steps.ts';
import { clusterOf } from '../support/test-cluster.ts';
import type { Testbed } from '../support/testbed.ts';
import type { Clients } from '../support/unchanged-clients.ts';
import { startClients } from '../support/unchanged-clients.ts';

type Case = {
  readonly layout: Layout;
  readonly page: string;
  readonly endpoints: (source: ForeignEtcd) => readonly string[];
};

const SERVICE = () => ['http://etcd:2379'];

async function migrate(
  testbed: Testbed,
  { layout, page, endpoints }: Case,
  whilePaused?: (source: ForeignEtcd) => Promise<unknown>,
): Promise<Clients> {
  const { view, kubectl } = testbed.space;
  const source = await startForeignEtcd(testbed, layout);
  const before = await membershipOf(source.etcdctl);
  const clients = await startClients(testbed, source, endpoints(source));
  const { run, unrun } = openPage(testbed, `how-to/${page}.md`);

  testbed.note((await run('Check the source', { ENDPOINTS: source.urls.join() })).slice(0, 14).join('\n'));
  assert.deepEqual(await membershipOf(source.etcdctl), before, 'the plan changes nothing');
  await run('Add the new members');
  const { members } = await membershipOf(source.etcdctl);
  assert.equal(members.length, 2 * layout.size);
  assert.match(
    await kubectl.must(['get', 'etcdbackups', '--no-headers']),
    /before-migration\S*\s.*Completed/,
  );
  assert.match(await runCommands(testbed, `kubectl etcd why ${TARGET}`), /being migrated/);
  await whilePaused?.(source);

  const stopping = layout.isBare && stopNamedMembers(testbed, (pod) => kubectl.must(['delete', 'pod', pod]));
  await Promise.all([run('Cut over'), stopping]);
  await run('Clean up');
  assert.deepEqual(unrun(), []);
  await assertMoved(testbed, before.clusterId, clients);
  const warnings = sortWarnings(view.events(), []).failing.filter(({ about }) => about.includes(TARGET));
  assert.deepEqual(
    warnings.map(({ reason, message }) => `${reason}: ${message}`),
    [],
  );
  return clients;
}

e2eTest(
  'a cluster laid out like Bitnami’s migrates with its root password and its names',
  { minutes: 12 },
  async (testbed) => {
    const clients = await migrate(testbed, {
      layout: BITNAMI,
      page: 'migrate-from-bitnami',
      endpoints: SERVICE,
    });
    assert.deepEqual((await clients.etcdctl('user', 'list')).trim().split('\n'), ['app', 'root']);
    const byPodName = `--endpoints=http://etcd-0.etcd-headless.${testbed.space.namespace}.svc.cluster.local:2379`;
    const command = [
      'exec',
      `${TARGET}-0`,
      '--',
      'etcdctl',
      byPodName,
      '--command-timeout=60s',
      '--dial-timeout=60s',
      `--user=root:${ROOT_PASSWORD}`,
      'get',
      'greeting',
    ];
    assert.match(await testbed.space.kubectl.must(command), /hello/);
    const { spec, status } = clusterOf(testbed, testbed.space, TARGET).object();
    assert.equal(spec.etcd?.electionTimeoutMs, 2_000);
    assert.equal(status?.conditions?.find(({ type }) => type === 'TLSReady')?.reason, 'PasswordsUnencrypted');
  },
);

e2eTest(
  'a cluster laid out like kamaji-etcd migrates with its CA and its Pod names',
  { minutes: 12 },
  async (testbed) => {
    const clients = await migrate(testbed, {
      layout: KAMAJI,
      page: 'migrate-from-kamaji-etcd',
      endpoints: ({ urls }) => urls,
    });
    assert.deepEqual((await clients.etcdctl('user', 'list')).trim().split('\n'), ['app', 'root']);
    assert.match(await runCommands(testbed, `kubectl etcd shell ${TARGET} -- get greeting`), /hello/);
  },
);

e2eTest('a StatefulSet with one member migrates', { minutes: 10 }, async (testbed) => {
  await migrate(testbed, {
    layout: { ...PLAIN_SET, size: 1 },
    page: 'migrate-from-a-statefulset',
    endpoints: SERVICE,
  });
});

e2eTest('the bare Pods of another operator migrate from peer auto-TLS', { minutes: 10 }, async (testbed) => {
  await migrate(testbed, {
    layout: { ...PLAIN_SET, isBare: true, hasPeerAutoTls: true },
    page: 'migrate-from-an-operator',
    endpoints: SERVICE,
  });
});

e2eTest('a cluster that is known only by its endpoints migrates', { minutes: 10 }, async (testbed) => {
  const moveClients = () =>
    testbed.space.kubectl.must(['set', 'selector', 'service/etcd', `etcd.etcd.io/cluster=${TARGET}`]);
  await migrate(
    testbed,
    { layout: { ...PLAIN_SET, isBare: true }, page: 'migrate-from-machines', endpoints: SERVICE },
    moveClients,
  );
});
