/** If Kubernetes has no native sidecars, the agent runs as an ordinary container. The cluster must behave the same. */
import assert from 'node:assert/strict';
import { e2eTest } from '../support/e2e-test.ts';
import { assertInvariants } from '../support/oracle.ts';
import { replacePods } from '../support/replace-pods.ts';
import { seconds } from '../support/seconds.ts';
import { signalContainer } from '../support/signal-container.ts';
import { applyCluster, type TestCluster } from '../support/test-cluster.ts';
import { startWriter } from '../support/writer.ts';

const ORDINARY = ['--sidecar-mode=ordinary'];
const ROLL_MS_MAX = 180_000;

e2eTest(
  'with ordinary sidecars a cluster forms, scales, restarts and heals, and one rollout switches it to native sidecars',
  { minutes: 15 },
  async (testbed) => {
    await testbed.operator.stop();
    await testbed.operator.start(ORDINARY);
    try {
      const cluster = await applyCluster(testbed, { spec: { size: 3 } });
      testbed.note(`formed in ${seconds(await cluster.untilSettled({ size: 3 }))}`);
      assert.deepEqual(podsWithNativeSidecar(cluster), [], 'Pods with a native sidecar');
      const writer = await startWriter(cluster);
      await writer.untilMore(50);
      for (const size of [5, 3, 1, 3]) {
        await writer.section(`to ${size}`);
        await cluster.edit({ size });
        testbed.note(`at ${size} after ${seconds(await cluster.untilSettled({ size }))}`);
      }
      const leader = cluster.leader();
      const followers = cluster.pods().flatMap(({ name }) => (name === leader ? [] : [name]));
      const [killed = '', emptied = ''] = followers;
      for (const container of ['agent', 'etcd']) {
        await writer.section(`the ${container} of a follower is killed`);
        await signalContainer(cluster, killed, container);
        await untilRestarted(cluster, killed, container);
        await cluster.untilSettled({ size: 3 });
      }
      await writer.section('the Pod of the leader is deleted');
      await replacePods(cluster, [leader]);
      await cluster.untilSettled({ size: 3 });
      await writer.section('a volume is lost');
      await replacePods(cluster, [emptied], { claims: true });
      await cluster.untilSettled({ size: 3 });
      await writer.section('native sidecars');
      await testbed.operator.stop();
      await testbed.operator.start();
      await cluster.space.view.until(
        'every Pod has a native sidecar',
        () => podsWithNativeSidecar(cluster).length === 3,
        ROLL_MS_MAX,
      );
      await assertInvariants(cluster, {
        size: 3,
        writer,
        quarantined: ['demo-1', 'demo-2'],
        warnings: [
          { about: 'EtcdCluster/demo', reason: 'MemberGivesUp', message: /LostIdentity|RemovedData/ },
        ],
      });
    } finally {
      await testbed.operator.stop();
      await testbed.operator.start();
    }
  },
);

function podsWithNativeSidecar(cluster: TestCluster): readonly string[] {
  const isNative = (pod: string): boolean =>
    cluster.space.view.pod(pod)?.containers.some(({ name, init }) => name === 'agent' && init) === true;
  return cluster.pods().flatMap(({ name }) => (isNative(name) ? [name] : []));
}

async function untilRestarted({ space }: TestCluster, pod: string, container: string): Promise<void> {
  await space.view.until(`${container} of ${pod} has restarted`, () =>
    space.view
      .pod(pod)
      ?.containers.some(
        ({ name, restarts, state }) => name === container && restarts === 1 && state === 'running',
      ),
  );
}
