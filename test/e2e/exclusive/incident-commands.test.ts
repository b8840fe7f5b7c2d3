/** `usage`, `restore --prefix` and `replace`, with a real kube-apiserver as the client of etcd, while a client writes. */

import assert from 'node:assert/strict';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { WITHOUT_KEYS_COMMIT, whyNotBuilt } from '../../../scripts/tools/ensure-earlier-release.ts';
import type { AnyModel } from '../../support/any-object.ts';
import { startRealApiServer } from '../../support/real-api-server.ts';
import { createRealApiClient } from '../../support/real-api-server-client.ts';
import { applyBackup, backUp, keysOf, put, runSchedule } from '../support/backup-steps.ts';
import { e2eTest } from '../support/e2e-test.ts';
import {
  currentRelease,
  EARLIER_RELEASE,
  earlierRelease,
  installRelease,
} from '../support/earlier-release.ts';
import { backupValues, NAME, openRelease } from '../support/helm-release.ts';
import { createKubectl } from '../support/kubectl.ts';
import { actOnNode, chooseVictim } from '../support/nodes.ts';
import { assertMembers } from '../support/oracle.ts';
import { readRunFacts } from '../support/run-facts.ts';
import { startForwarder } from '../support/second-site.ts';
import { seconds } from '../support/seconds.ts';
import { withAuth } from '../support/security-mode.ts';
import { PLUGIN } from '../support/terminal.ts';
import { applyCluster } from '../support/test-cluster.ts';
import type { Testbed } from '../support/testbed.ts';
import { startWriter } from '../support/writer.ts';

const OPTIONS = {
  minutes: 20,
  skip: readRunFacts().nodectl === undefined ? 'QUORATE_E2E_NODECTL is not set' : undefined,
};
const CONFIG_MAPS = 1_000;
const PATH = '/api/v1/namespaces/default/configmaps';
const PREFIX = '/registry/configmaps/default/';

function pluginOf({ space, signal, note }: Testbed) {
  const node = createKubectl(process.execPath, undefined, signal);
  const all = (args: readonly string[]) =>
    [[PLUGIN, '-n', space.namespace, ...args], { timeoutMs: 480_000 }] as const;
  const must = async (...args: string[]): Promise<string> => {
    const startedMs = performance.now();
    const output = await node.must(...all(args));
    note(`${args.join(' ').slice(0, 90)}: ${seconds(performance.now() - startedMs)}`);
    return output;
  };
  return {
    must,
    run: (...args: string[]) => node.run(...all(args)),
    json: async (...args: string[]): Promise<AnyModel> => JSON.parse(await must(...args, '-o', 'json')),
  };
}

/** Starts a kube-apiserver with the certificate in `secret`, and fills it with ConfigMaps. */
async function startClient(testbed: Testbed, service: string, secret: string, cleanUp: AsyncDisposableStack) {
  const { space, folder, signal } = testbed;
  const { data } = JSON.parse(await space.kubectl.must(['get', 'secret', secret, '-o=json']));
  const fileOf = (key: string): string => {
    writeFileSync(join(folder, key), atob(data[key]));
    return join(folder, key);
  };
  const address = await space.kubectl.must(['get', 'service', service, '-o=jsonpath={.spec.clusterIP}']);
  const forwarder = await startForwarder(testbed, '127.0.0.1', 2379);
  forwarder.pointTo(address);
  const etcdFlags = {
    'etcd-servers': `https://${forwarder.address}`,
    'etcd-cafile': fileOf('ca.crt'),
    'etcd-certfile': fileOf('tls.crt'),
    'etcd-keyfile': fileOf('tls.key'),
  };
  const api = cleanUp.use(
    createRealApiClient(cleanUp.use(await startRealApiServer(signal, process.env, { etcdFlags }))),
  );

  for (let first = 0; first < CONFIG_MAPS; first += 20) {
    const names = Array.from({ length: 20 }, (_, index) => `config-${first + index}`);
    const answers = await Promise.all(
      names.map((name) => api.send('POST', PATH, { metadata: { name }, data: { text: name.repeat(400) } })),
    );
    assert.deepEqual(new Set(answers.map(({ status }) => status)), new Set([201]));
  }
  return api;
}

type Api = Awaited<ReturnType<typeof startClient>>;

async function assertUsage(testbed: Testbed, name: string): Promise<void> {
  const plugin = pluginOf(testbed);
  const report = await plugin.json('usage', name);
  const [largest] = report.prefixes[0].children;
  assert.equal(largest.prefix, '/registry/configmaps/');
  const counted = await plugin.must(
    'shell',
    name,
    '--',
    'get',
    '',
    '--prefix',
    '--limit=1',
    `--rev=${report.revision}`,
    '-w=json',
  );
  assert.equal(report.keys, JSON.parse(counted).count);
  testbed.note(`usage:\n${await plugin.must('usage', name)}`);
}

/** `flags` select a point before the mistake. */
async function undoDeletion(
  testbed: Testbed,
  name: string,
  api: Api,
  flags: readonly string[],
): Promise<void> {
  const plugin = pluginOf(testbed);
  await plugin.must('shell', name, '--', 'del', '--prefix', PREFIX);
  await api.send('POST', PATH, { metadata: { name: 'config-0' }, data: { text: 'recreated' } });
  await api.send('POST', PATH, { metadata: { name: 'later' } });
  const seen = new Set<string>();
  const informed = api.until(
    PATH,
    (object: AnyModel) => seen.add(object.metadata.name).size > CONFIG_MAPS,
    testbed.signal,
    OPTIONS.minutes * 60_000,
  );
  informed.catch(() => undefined);

  const command = ['restore', name, `--prefix=${PREFIX}`, ...flags];
  const unconfirmed = await plugin.run(...command);
  assert.match(unconfirmed.stderr, /missing +999 +re-create.*changed +1 +keep.*new +1 +keep.*--yes/s);
  testbed.note(unconfirmed.stderr);
  assert.equal((await plugin.json(...command, '--yes')).keys.created, CONFIG_MAPS - 1);
  await informed;
  const textOf = async (each: string) => Object((await api.send('GET', `${PATH}/${each}`)).body).data?.text;
  assert.deepEqual(
    [await textOf('config-0'), await textOf('config-7')],
    ['recreated', 'config-7'.repeat(400)],
  );

  const { keys } = await plugin.json(...command, '--yes', '--overwrite', '--delete');
  assert.deepEqual([keys.created, keys.overwritten, keys.deleted], [0, 1, 1]);
  assert.equal(await textOf('config-0'), 'config-0'.repeat(400));
}

/** Powers a node off, follows the printed advice, and brings the node back. */
async function replaceLostMember(testbed: Testbed, name: string, node: string): Promise<void> {
  const { space, facts } = testbed;
  const plugin = pluginOf(testbed);
  const members = () => space.view.pods().filter((pod) => new RegExp(`^${name}-\\d$`).test(pod.name));
  const [lost, other] = [
    members().find((pod) => pod.node === node),
    members().find((pod) => pod.node !== node),
  ];
  assert.ok(lost && other);

  actOnNode(facts, node, 'stop');
  const refused = await plugin.run('replace', name, other.name, '--yes');
  assert.match(refused.stderr, /was not replaced, because a quorum needs 2 of the 3 voters/);
  await space.view.until(
    'Kubernetes notices the lost node',
    () => space.view.pod(lost.name)?.ready === false,
  );
  const [advice] = (await plugin.run('why', name)).stdout.split('\n');
  assert.match(advice ?? '', new RegExp(`Next: kubectl etcd -n \\S+ replace ${name} ${lost.name}$`));

  const result = await plugin.json('replace', name, lost.name, '--yes');
  assert.deepEqual([result.previousNode, result.node === node], [node, false]);
  const uids = members().map(({ uid }) => uid);

  actOnNode(facts, node, 'start');
  await space.kubectl.must(['wait', `node/${node}`, '--for=condition=Ready', '--timeout=50s']);
  const listed = JSON.parse(await plugin.must('shell', name, '--', 'member', 'list', '-w=json', '--hex'));
  assert.equal(listed.members.length, 3);
  assert.ok(listed.members.some(({ ID }: AnyModel) => ID === result.id));
  assert.deepEqual(
    members().map(({ uid, ready }) => ready && uid),
    uids,
  );
}

e2eTest('the three commands help the person on call for an EtcdCluster', OPTIONS, async (testbed) => {
  const { kubectl } = testbed.space;
  await using cleanUp = new AsyncDisposableStack();
  const victim = cleanUp.use(await chooseVictim(testbed));
  const auth = {
    enabled: true,
    roles: [{ name: 'all', permissions: [{ access: 'ReadWrite', key: '', prefix: true }] }],
    users: [...(withAuth('demo').auth?.users ?? []), { name: 'apiserver', roles: ['all'] }],
  } as const;
  const cluster = await applyCluster(testbed, {
    spec: { size: 3, security: { tls: {}, auth, networkPolicy: true }, connectionSecret: {} },
  });
  await cluster.untilSettled({ size: 3 });
  const writer = await startWriter(cluster, [victim.name], 'demo-connection');
  await applyBackup(cluster, 'nightly', { schedule: '@yearly', continuous: { maxLag: '1s' } });
  await runSchedule(cluster, 'first');
  const api = await startClient(testbed, 'demo-client', 'demo-user-apiserver-tls', cleanUp);

  const time = new Date().toISOString();
  await assertUsage(testbed, 'demo');
  await undoDeletion(testbed, 'demo', api, [`--time=${time}`]);
  assert.match(await kubectl.must(['get', 'etcdbackups']), /demo-before-restore-\S+ +Completed/);
  const shared =
    (await pluginOf(testbed).must('support-bundle', 'demo', '-f', '-')) +
    (await kubectl.must(['get', 'events']));
  assert.doesNotMatch(shared, /registry\/configmaps/);

  await replaceLostMember(testbed, 'demo', victim.name);
  await cluster.untilSettled({ size: 3 });
  await assertMembers(cluster);
  await writer.finish();
});

e2eTest(
  'the three commands help the person on call for a release of the etcd chart',
  OPTIONS,
  async (testbed) => {
    const { space } = testbed;
    await using cleanUp = new AsyncDisposableStack();
    const release = await openRelease(testbed);
    await release.apply({ tls: { enabled: true }, backup: await backupValues(testbed) });
    const victim = cleanUp.use(await chooseVictim(testbed));
    const writer = await startWriter({ testbed, space, name: NAME }, [victim.name], `${NAME}-connection`);
    // The agents' certificate stands in for that of a user, because the chart issues none with a name.
    const api = await startClient(testbed, NAME, `${NAME}-agent-tls`, cleanUp);

    await release.backUp('first');
    await assertUsage(testbed, NAME);
    await undoDeletion(testbed, NAME, api, []);
    const backups = space.logs
      .lines('job')
      .filter(({ file, line }) => file.startsWith(`${NAME}-keys-`) && line['msg'] === 'backup stored');
    assert.equal(backups.length, 1, 'only the restore that overwrites and deletes takes a backup');
    const { commands } = await pluginOf(testbed).json('usage', NAME);
    for (const command of [commands.compact, commands.defragment]) {
      await pluginOf(testbed).must(...command.split(' ').slice(2));
    }

    await replaceLostMember(testbed, NAME, victim.name);
    await writer.finish();
  },
);

e2eTest(
  'earlier CRDs and an earlier operator refuse a restore of keys, and change nothing',
  { minutes: 15, lenient: EARLIER_RELEASE, skip: whyNotBuilt(WITHOUT_KEYS_COMMIT) },
  async (testbed) => {
    const current = currentRelease(testbed);
    try {
      await installRelease(testbed, await earlierRelease(testbed, WITHOUT_KEYS_COMMIT));
      const cluster = await applyCluster(testbed, { spec: { size: 1 } });
      await cluster.untilSettled({ size: 1 });
      await backUp(cluster, 'first');
      await put(cluster, 'other/later', 'kept');
      const attempt = async () =>
        (await pluginOf(testbed).run('restore', 'demo', '--prefix=app/', '--yes')).stderr;

      assert.match(await attempt(), /the CRDs are older/);
      await testbed.kubectl.must([
        'apply',
        '--server-side',
        '--force-conflicts',
        '-f',
        join(current.manifests, 'crd'),
      ]);
      await testbed.kubectl.must(['wait', 'crd/etcdrestores.etcd.etcd.io', '--for=condition=Established']);
      assert.match(await attempt(), /the operator is older/);
      assert.match((await pluginOf(testbed).run('usage', 'demo')).stderr, /older than this plugin/);
      assert.deepEqual(await keysOf(cluster, 'other/'), { 'other/later': 'kept' });
    } finally {
      await installRelease(testbed, current);
    }
  },
);
