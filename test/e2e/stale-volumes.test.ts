/** Adopts volumes that have the same cluster ID, although some of them belong to former members. */

import assert from 'node:assert/strict';
import { bareContainer, barePod } from './support/bare-pod.ts';
import { e2eTest } from './support/e2e-test.ts';
import { PLAIN_SET, startForeignEtcd } from './support/foreign-etcd.ts';
import { runCommands } from './support/manual-page.ts';
import { membershipOf } from './support/migration-steps.ts';
import { applyCluster, type TestCluster } from './support/test-cluster.ts';
import type { Testbed } from './support/testbed.ts';

const NAME = PLAIN_SET.name;

async function scale({ space: { kubectl, view } }: Testbed, size: number): Promise<void> {
  await kubectl.must(['scale', 'statefulset', NAME, `--replicas=${size}`]);
  await view.until(`the old cluster has ${size} ready Pods`, () =>
    [0, 1, 2].every((ordinal) => {
      const pod = view.pod(`${NAME}-${ordinal}`);
      return ordinal < size ? pod?.ready : pod === undefined;
    }),
  );
}

async function deleteOldCluster(testbed: Testbed, headless: string): Promise<void> {
  await scale(testbed, 0);
  await testbed.space.kubectl.must(['delete', `statefulset/${NAME}`, `service/${headless}`]);
}

function adopt(testbed: Testbed, value: string): Promise<TestCluster> {
  return applyCluster(testbed, {
    name: NAME,
    spec: { size: 3, version: PLAIN_SET.version, storage: { size: '8Gi' }, security: {} },
    annotations: { 'etcd.etcd.io/adopt': value },
  });
}

/** Starts the Pod `blocker`, which keeps the Pod with this name from being scheduled. */
async function keepPending({ space: { kubectl, view } }: Testbed, pod: string, image: string): Promise<void> {
  const labelSelector = { matchLabels: { 'statefulset.kubernetes.io/pod-name': pod } };
  const terms = [{ labelSelector, topologyKey: 'kubernetes.io/os' }];
  const container = bareContainer('etcd', image, ['etcd', '--data-dir=/volume/data']);
  const blocker = barePod('blocker', {
    affinity: { podAntiAffinity: { requiredDuringSchedulingIgnoredDuringExecution: terms } },
    containers: [{ ...container, volumeMounts: [{ name: 'data', mountPath: '/volume' }] }],
    volumes: [{ name: 'data', emptyDir: {} }],
  });
  await kubectl.must(['create', '-f', '-'], { input: JSON.stringify(blocker) });
  await view.until('the blocker runs', () => view.pod('blocker')?.ready);
}

async function assertServesLaterWrite({ space }: Testbed, cluster: TestCluster): Promise<void> {
  await cluster.untilSettled({ size: 3 });
  for (const ordinal of [0, 1, 2]) {
    const get = ['etcdctl', '--command-timeout=30s', 'get', 'greeting'];
    assert.match(await space.kubectl.must(['exec', `${NAME}-${ordinal}`, '--', ...get]), /later/);
  }
}

for (const [urls, headless] of [
  ['other', PLAIN_SET.headless],
  ['unchanged', `${NAME}-peer`],
] as const) {
  e2eTest(
    `two stale volumes with ${urls} peer URLs do not outvote the late volume of a forced recovery`,
    { minutes: 10 },
    async (testbed) => {
      const { kubectl, view } = testbed.space;
      const source = await startForeignEtcd(testbed, { ...PLAIN_SET, headless });
      const { clusterId } = await membershipOf(source.etcdctl);
      await scale(testbed, 0);
      await kubectl.must(['set', 'env', `statefulset/${NAME}`, 'ETCD_FORCE_NEW_CLUSTER=true']);
      await scale(testbed, 1);
      await source.etcdctl('put', 'greeting', 'later');
      await Promise.all([
        deleteOldCluster(testbed, headless),
        keepPending(testbed, `${NAME}-0`, source.image),
      ]);

      const cluster = await adopt(testbed, clusterId);
      const message = (): string => cluster.status().message ?? '';
      await view.until('only the first volume is unread', () =>
        /Waiting for etcd-0 to report/.test(message()),
      );
      testbed.note(message());
      assert.equal(view.record(NAME)?.phase, 'Blocked');
      await kubectl.must(['delete', 'pod', 'blocker']);
      // The scheduler would retry the Pending Pod only after minutes.
      await kubectl.must(['delete', 'pod', `${NAME}-0`]);
      const remedy = await view.until(
        'the status reports the different member lists',
        () => /member list of .* differs.*`(kubectl [^`]+)`/.exec(message())?.[1],
      );
      testbed.note(message());
      await runCommands(testbed, remedy);
      await assertServesLaterWrite(testbed, cluster);
    },
  );
}

e2eTest('the volumes of removed members rejoin the adopted cluster', { minutes: 10 }, async (testbed) => {
  const source = await startForeignEtcd(testbed, PLAIN_SET);
  const { clusterId } = await membershipOf(source.etcdctl);
  const listed = await source.etcdctl('member', 'list');
  for (const ordinal of [2, 1]) {
    const [, id = ''] = new RegExp(`^(\\w+), started, ${NAME}-${ordinal},`, 'm').exec(listed) ?? [];
    // etcd rejects a removal until the members have been connected for five seconds, so that a quorum remains.
    await runCommands(
      testbed,
      `until kubectl exec ${NAME}-0 -- etcdctl member remove ${id}; do sleep 1; done`,
    );
  }
  // A write that is forwarded to a removed leader gets no response.
  await runCommands(testbed, `until kubectl exec ${NAME}-0 -- etcdctl put greeting later; do sleep 1; done`);
  await deleteOldCluster(testbed, PLAIN_SET.headless);
  const cluster = await adopt(testbed, 'true');
  await assertServesLaterWrite(testbed, cluster);
  assert.equal(cluster.status().clusterID, clusterId);
});
