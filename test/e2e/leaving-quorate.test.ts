/** The ways out: a source that is refused, a migration that is deleted, and a cluster that moves away from quorate. */

import assert from 'node:assert/strict';
import { HELPER_LABEL } from '../../scripts/e2e/strict-namespace.ts';
import { e2eTest } from './support/e2e-test.ts';
import { BITNAMI, foreignPodSpec, PLAIN_SET, startForeignEtcd } from './support/foreign-etcd.ts';
import { openPage, runCommands } from './support/manual-page.ts';
import { membershipOf, TARGET, untilState } from './support/migration-steps.ts';
import { applyCluster } from './support/test-cluster.ts';

e2eTest(
  'an unfit source is refused until the spec is corrected, and a deletion leaves it as it was',
  { minutes: 10 },
  async (testbed) => {
    const { view, kubectl } = testbed.space;
    const source = await startForeignEtcd(testbed, BITNAMI);
    const before = await membershipOf(source.etcdctl);
    const migration = { endpoints: ['http://etcd:2379'] };
    const cluster = await applyCluster(testbed, {
      name: TARGET,
      spec: { version: 'v3.6.16', migration, security: {} },
    });
    const untilRefused = async (reason: string, cause: RegExp): Promise<void> => {
      await view.until(
        `the migration reports ${cause}`,
        () => cluster.status().migration?.reason === reason && cause.test(cluster.status().message ?? ''),
      );
      assert.equal(cluster.status().phase, 'Failed');
      assert.deepEqual(await membershipOf(source.etcdctl), before);
    };
    await untilRefused('SourceUnfit', /rootPasswordSecret/);
    const auth = {
      enabled: true,
      allowPlainText: true,
      rootPasswordSecret: { name: 'etcd', key: 'etcd-root-password' },
    };
    await cluster.edit({ security: { auth } });
    await untilRefused('SourceUnfit', /spec\.version/);
    await cluster.edit({ version: 'v3.5.35' });
    await untilRefused('SourceUnfit', /"unmanaged":"Keep"/);
    await runCommands(
      testbed,
      /`(kubectl [^`]+)`/.exec(cluster.status().migration?.message ?? '')?.[1] ?? 'false',
    );
    await untilRefused('BackupMissing', /skipBackup/);
    await cluster.edit({ migration: { ...migration, skipBackup: true } });
    await untilState(testbed, 'Paused');
    await kubectl.must(['delete', 'etcdcluster', TARGET], { timeoutMs: 180_000 });
    assert.deepEqual(await membershipOf(source.etcdctl), before);
  },
);

e2eTest('a cluster migrates away from quorate as the manual says', { minutes: 10 }, async (testbed) => {
  const { view, kubectl, namespace } = testbed.space;
  const cluster = await applyCluster(testbed, { name: TARGET, spec: { security: {} } });
  await cluster.untilSettled({ size: 3 });
  const { clusterID } = cluster.status();
  await runCommands(testbed, `kubectl etcd shell ${TARGET} -- put greeting hello`);
  const { run, unrun } = openPage(testbed, 'how-to/migrate-away.md');
  await run('Pause the operator');
  const service = { clusterIP: 'None', publishNotReadyAddresses: true, selector: { [HELPER_LABEL]: 'etcd' } };
  await kubectl.must(['create', '-f', '-'], { input: JSON.stringify(peerPolicy(service.selector)) });
  await kubectl.must(['create', '-f', '-'], {
    input: JSON.stringify({
      apiVersion: 'v1',
      kind: 'Service',
      metadata: { name: PLAIN_SET.headless },
      spec: service,
    }),
  });
  // etcd rejects a change for five seconds after the previous one, and until the learner has caught up.
  const retry = async (heading: string, variables: Record<string, string>): Promise<string> =>
    run(heading, variables).then(
      (lines) => lines.join('\n'),
      (error: Error) => {
        assert.match(error.message, /unhealthy cluster|in sync with leader/);
        return retry(heading, variables);
      },
    );
  for (const name of ['etcd-0', 'etcd-1', 'etcd-2']) {
    const added = await retry('Add a member', {
      MEMBER: name,
      PEER_URL: `http://${name}.${PLAIN_SET.headless}.${namespace}.svc.cluster.local:2380`,
    });
    const initial = /ETCD_INITIAL_CLUSTER="(.*)"/.exec(added)?.[1] ?? '';
    const variables = {
      ETCD_INITIAL_CLUSTER: initial,
      ETCD_INITIAL_CLUSTER_STATE: 'existing',
      ETCD_MAX_LEARNERS: String(view.record(TARGET)?.maxLearners),
    };
    const spec = {
      ...foreignPodSpec({ ...PLAIN_SET, variables }, namespace, []),
      hostname: name,
      subdomain: PLAIN_SET.headless,
      volumes: [{ name: 'data', emptyDir: {} }],
    };
    await kubectl.must(['create', '-f', '-'], {
      input: JSON.stringify({
        apiVersion: 'v1',
        kind: 'Pod',
        metadata: { name, labels: service.selector },
        spec,
      }),
    });
    await retry('Promote the member', { ID: /Member\s+(\w+) added/.exec(added)?.[1] ?? '' });
    await view.until(`${name} serves`, () => view.pod(name)?.ready);
  }
  await run('Remove the members of quorate');
  assert.deepEqual(unrun(), []);
  const etcdctl = (...args: string[]) => kubectl.must(['exec', 'etcd-0', '--', 'etcdctl', ...args]);
  const last = (await membershipOf(etcdctl)).members.find((member) => member.startsWith(`${TARGET}-0 `));
  await etcdctl('member', 'remove', last?.split(' ')[1] ?? '');
  const { clusterId, members } = await membershipOf(etcdctl);
  assert.deepEqual(
    [clusterId, ...members.map((member) => member.split(' ')[0])],
    [clusterID, 'etcd-0', 'etcd-1', 'etcd-2'],
  );
  assert.match(await etcdctl('get', 'greeting'), /hello/);
});

function peerPolicy(matchLabels: object): object {
  const [peers, ports] = [[{ podSelector: { matchLabels } }], [{ port: 2380 }]];
  const spec = {
    podSelector: { matchLabels: { 'etcd.etcd.io/cluster': TARGET } },
    ingress: [{ from: peers, ports }],
    egress: [{ to: peers, ports: [...ports, { port: 2379 }] }],
  };
  return {
    apiVersion: 'networking.k8s.io/v1',
    kind: 'NetworkPolicy',
    metadata: { name: 'successors' },
    spec,
  };
}
