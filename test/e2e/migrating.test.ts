/** Runs the migration page as written for each source, while clients with the old addresses keep working. */

import assert from 'node:assert/strict';
import { ensureGoTool } from '../../scripts/tools/ensure-go-tool.ts';
import { HELM } from '../../scripts/tools/go-tools.ts';
import { CERTIFICATES_BINDING } from './support/certificates-binding.ts';
import { e2eTest } from './support/e2e-test.ts';
import { sortWarnings } from './support/expected-warning.ts';
import type { ForeignEtcd, Layout } from './support/foreign-etcd.ts';
import { BITNAMI, KAMAJI, PLAIN_SET, ROOT_PASSWORD, startForeignEtcd } from './support/foreign-etcd.ts';
import { writeForeignChart } from './support/foreign-release.ts';
import { runCommands } from './support/manual-page.ts';
import {
  assertMoved,
  membershipOf,
  planByPage,
  stopNamedMembers,
  TARGET,
} from './support/migration-steps.ts';
import { clusterOf } from './support/test-cluster.ts';
import type { Testbed } from './support/testbed.ts';
import type { Clients } from './support/unchanged-clients.ts';
import { startClients } from './support/unchanged-clients.ts';

type Case = {
  readonly layout: Layout;
  /** The heading of the section for the source. */
  readonly section: string;
  readonly endpoints: (source: ForeignEtcd) => readonly string[];
};

const SERVICE = () => ['http://etcd:2379'];

async function migrate(
  testbed: Testbed,
  { layout, section, endpoints }: Case,
  whilePaused?: (source: ForeignEtcd) => Promise<unknown>,
): Promise<Clients & { readonly run: (heading: string) => Promise<unknown> }> {
  const { view, kubectl } = testbed.space;
  // A default installation gives the operator no access to the Secrets of a namespace.
  await kubectl.must(['delete', 'rolebinding', CERTIFICATES_BINDING, '--ignore-not-found']);
  const isRelease = layout.flavor === 'bitnami';
  const variables = { HELM: await ensureGoTool(HELM), RELEASE: 'old' };
  if (isRelease) {
    await runCommands(
      testbed,
      `HELM=${variables.HELM}; helm install old ${writeForeignChart(testbed, layout)}`,
    );
  }
  const source = await startForeignEtcd(testbed, layout, isRelease);
  const before = await membershipOf(source.etcdctl);
  const clients = await startClients(testbed, source, endpoints(source));
  const { run } = await planByPage(testbed, section, { ...variables, ENDPOINTS: source.urls.join() });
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
  if (isRelease) {
    await run('Uninstall the old release');
    assert.equal(await kubectl.must(['get', 'statefulset', 'etcd', '--ignore-not-found']), '');
  }
  await run('Clean up');
  await assertMoved(testbed, before.clusterId, clients);
  const warnings = sortWarnings(view.events(), [{ reason: 'SharedFailureDomain' }]).failing.filter(
    ({ about }) => about.includes(TARGET),
  );
  assert.deepEqual(
    warnings.map(({ reason, message }) => `${reason}: ${message}`),
    [],
  );
  return { ...clients, run };
}

e2eTest(
  'a cluster laid out like Bitnami’s migrates with its root password and its names',
  { minutes: 12 },
  async (testbed) => {
    const clients = await migrate(testbed, {
      layout: BITNAMI,
      section: 'From the Bitnami chart',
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
    await testbed.space.kubectl.must(['delete', 'service', 'etcd', 'etcd-headless']);
    await clients.run('Create deleted Services again');
    assert.match(await testbed.space.kubectl.must(command), /hello/);
    assert.match(await clients.etcdctl('get', 'greeting'), /hello/);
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
      section: 'From kamaji-etcd',
      endpoints: ({ urls }) => urls,
    });
    assert.deepEqual((await clients.etcdctl('user', 'list')).trim().split('\n'), ['app', 'root']);
    assert.match(await runCommands(testbed, `kubectl etcd shell ${TARGET} -- get greeting`), /hello/);
  },
);

e2eTest('a StatefulSet with one member migrates', { minutes: 10 }, async (testbed) => {
  await migrate(testbed, {
    layout: { ...PLAIN_SET, size: 1 },
    section: 'From a StatefulSet',
    endpoints: SERVICE,
  });
});

e2eTest('the bare Pods of another operator migrate from peer auto-TLS', { minutes: 10 }, async (testbed) => {
  await migrate(testbed, {
    layout: { ...PLAIN_SET, isBare: true, hasPeerAutoTls: true },
    section: 'From another operator',
    endpoints: SERVICE,
  });
});

e2eTest('a cluster that is known only by its endpoints migrates', { minutes: 10 }, async (testbed) => {
  const moveClients = () =>
    testbed.space.kubectl.must(['set', 'selector', 'service/etcd', `etcd.etcd.io/cluster=${TARGET}`]);
  await migrate(
    testbed,
    { layout: { ...PLAIN_SET, isBare: true }, section: 'From machines', endpoints: SERVICE },
    moveClients,
  );
});
