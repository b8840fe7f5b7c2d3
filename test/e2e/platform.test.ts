/** What the status and `doctor` say when a platform is in the way, and that no member stops because of it. */

import assert from 'node:assert/strict';
import { beginRestore, keysOf } from './support/backup-steps.ts';
import { e2eTest } from './support/e2e-test.ts';
import { runCommands } from './support/manual-page.ts';
import { replacePods, requestEviction } from './support/replace-pods.ts';
import {
  BACKED_UP,
  CURRENT,
  createBackedUpCluster,
  followAdvice,
  limitPods,
  loseQuorum,
  messageIfTrue,
  REPLACE,
  resultOf,
} from './support/restore-steps.ts';
import { applyCluster, type TestCluster } from './support/test-cluster.ts';
import { untilObject } from './support/watch-object.ts';

/** Replaces the generated policies with copies that `edit` has changed, as if the user had written them. */
async function useOwnPolicies(cluster: TestCluster, edit: (text: string) => string): Promise<void> {
  const { kubectl } = cluster.space;
  const generated = ['networkpolicy/demo', 'networkpolicy/demo.jobs'];
  const list = JSON.parse(edit(await kubectl.must(['get', ...generated, '--output=json'])));
  for (const policy of list.items) {
    policy.metadata = { name: `own-${policy.metadata.name}` };
  }
  await kubectl.must(['create', '-f', '-'], { input: JSON.stringify(list) });
  await cluster.edit({ security: { networkPolicy: false } });
  await kubectl.must(['wait', '--for=delete', ...generated]);
}

/** The user's own list of exceptions, which does not include the members. */
const PROXY_EXCEPTIONS = { name: 'NO_PROXY', valueFrom: { fieldRef: { fieldPath: 'status.hostIP' } } };

const doctor = ({ testbed }: TestCluster) => runCommands(testbed, 'kubectl etcd doctor demo || true');

e2eTest(
  'no member stops for a restore whose data a NetworkPolicy blocks',
  { minutes: 10 },
  async (testbed) => {
    const { space } = testbed;
    const cluster = await createBackedUpCluster(testbed, { size: 3 });
    const pods = cluster.pods().map(({ uid }) => uid);
    assert.match(await doctor(cluster), /allow the connections of the members and the Jobs/);
    await useOwnPolicies(cluster, (text) => text.replaceAll('"port": 2384', '"port": 9'));
    assert.match(await doctor(cluster), /deny these connections: members to the restore Job \(2384\)/);

    await beginRestore(space, 'dry', { ...REPLACE, dryRun: true });
    assert.equal(await resultOf(space, 'dry'), 'Failed Delivering');
    await beginRestore(space, 'real', REPLACE);
    const blocked = /demo-0 cannot download the restored data from \S+:2384/;
    await untilObject(testbed, {
      kind: 'etcdrestore',
      name: 'real',
      what: 'the status names the download',
      check: (restore) => blocked.test(JSON.stringify(restore)),
    });
    assert.match(await runCommands(testbed, 'kubectl etcd why demo || true'), blocked);
    assert.deepEqual(
      cluster.pods().map(({ uid }) => uid),
      pods,
    );
    assert.deepEqual(await keysOf(cluster, 'shop/'), CURRENT);

    await cluster.edit({ security: { networkPolicy: true } });
    assert.equal(await resultOf(space, 'real'), 'Completed Completed');
    assert.deepEqual(await keysOf(cluster, 'shop/'), BACKED_UP);
  },
);

e2eTest(
  'members without DNS name that error, and no recovery is suggested',
  { minutes: 8 },
  async (testbed) => {
    const cluster = await applyCluster(testbed, { spec: { size: 3 } });
    await cluster.untilSettled({ size: 3 });
    await useOwnPolicies(cluster, (text) => text.replaceAll(/"port": (53)+\b/g, '"port": 9'));
    await replacePods(cluster, ['demo-0', 'demo-1', 'demo-2']);

    const loss = () => messageIfTrue(cluster, 'QuorumLost') ?? '';
    await testbed.space.view.until('the status names the DNS error', () =>
      /The DNS lookup of \S+ fails/.test(loss()),
    );
    assert.doesNotMatch(
      loss() + (await runCommands(testbed, 'kubectl etcd why demo || true')),
      /"recovery"|recover demo/,
    );
    assert.match(await doctor(cluster), /deny these connections: members to DNS/);

    await cluster.edit({ security: { networkPolicy: true } });
    await cluster.untilSettled({ size: 3 });
  },
);

e2eTest(
  'a broken member can be evicted, but the last copy of the data cannot',
  { minutes: 8 },
  async (testbed) => {
    const { space } = testbed;
    const cluster = await applyCluster(testbed, { spec: { size: 1, storage: { medium: 'Ephemeral' } } });
    const untilHealthy = (count: number) =>
      space.kubectl.must([
        'wait',
        'pdb/demo',
        `--for=jsonpath={.status.currentHealthy}=${count}`,
        '--timeout=50s',
      ]);
    await cluster.untilSettled({ size: 1 });
    await untilHealthy(1);
    assert.match(await requestEviction(space, 'demo-0'), /disruption budget/);

    await cluster.edit({ size: 3 });
    await cluster.untilSettled({ size: 3 });
    await space.kubectl.must(['set', 'image', 'pod/demo-2', 'etcd=quorate.test/pause:local']);
    await untilHealthy(2);
    assert.equal(await requestEviction(space, 'demo-2'), '');

    await loseQuorum(cluster);
    await untilHealthy(0);
    assert.match(await requestEviction(space, 'demo-0'), /disruption budget/);
  },
);

e2eTest(
  'a recovery is offered while lost members cannot start, and the generated policies unblock it',
  { minutes: 8 },
  async (testbed) => {
    const { space } = testbed;
    const cluster = await applyCluster(testbed, { spec: { size: 3, storage: { medium: 'Ephemeral' } } });
    await cluster.untilSettled({ size: 3 });
    await useOwnPolicies(cluster, (text) => text.replaceAll('"port": 2384', '"port": 9'));

    await limitPods(space, 0);
    await space.kubectl.must(['delete', 'pod', 'demo-1', 'demo-2'], { timeoutMs: 120_000 });
    await followAdvice(cluster);
    await limitPods(space, undefined);

    const delivering = '--for=jsonpath={.status.conditions[0].reason}=Delivering';
    await space.kubectl.must(['wait', 'etcdrestore/demo-recovery-g2', '--for=create']);
    await space.kubectl.must(['wait', 'etcdrestore/demo-recovery-g2', delivering, '--timeout=3m'], {
      timeoutMs: 200_000,
    });
    await cluster.edit({ security: { networkPolicy: true } });
    assert.equal(await resultOf(space, 'demo-recovery-g2'), 'Completed Completed');
  },
);

e2eTest(
  'the member that has received the data seeds a restore while the first member is cut off',
  { minutes: 8 },
  async (testbed) => {
    const { space } = testbed;
    const cluster = await createBackedUpCluster(testbed, {
      size: 3,
      podTemplate: { env: [PROXY_EXCEPTIONS] },
    });
    assert.match(await runCommands(testbed, 'kubectl etcd shell demo -- get shop/kept </dev/null'), /yes/);

    await useOwnPolicies(cluster, (text) => {
      const list = JSON.parse(text);
      const [members] = list.items;
      const egress = members.spec.egress.filter(({ to }: { to: unknown }) => to === undefined);
      list.items.push({
        ...members,
        metadata: { name: 'platform' },
        spec: { ...members.spec, ingress: [], egress },
      });
      const matchExpressions = [
        { key: 'statefulset.kubernetes.io/pod-name', operator: 'NotIn', values: ['demo-0'] },
      ];
      members.spec.podSelector = { ...members.spec.podSelector, matchExpressions };
      return JSON.stringify(list);
    });
    await replacePods(cluster, ['demo-0']);

    const { clusterID } = cluster.status();
    await beginRestore(space, 'real', REPLACE);
    await space.view.until(
      'two members serve the restored data',
      () => (cluster.status().clusterID ?? clusterID) !== clusterID && cluster.status().readyReplicas === 2,
    );
  },
);
