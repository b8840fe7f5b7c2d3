/** Kills processes and deletes Pods. The other members keep serving, and the affected member recovers automatically. */
import assert from 'node:assert/strict';
import { e2eTest } from './support/e2e-test.ts';
import { assertInvariants } from './support/oracle.ts';
import { replacePods } from './support/replace-pods.ts';
import { seconds } from './support/seconds.ts';
import { signalContainer } from './support/signal-container.ts';
import { applyCluster, type TestCluster } from './support/test-cluster.ts';
import type { Testbed } from './support/testbed.ts';
import { startWriter, type Writer } from './support/writer.ts';

for (const role of ['leader', 'follower'] as const) {
  for (const container of ['etcd', 'agent'] as const) {
    e2eTest(
      `the ${container} of the ${role} is killed: only that container restarts, and no member is replaced`,
      { minutes: 8 },
      async (testbed) => {
        const { cluster, writer, ids } = await startClusterWithWriter(testbed);
        const pod = podWithRole(cluster, role);
        const { at } = await signalContainer(cluster, pod, container);
        await cluster.space.view.until(`${container} of ${pod} has restarted`, () =>
          cluster.space.view
            .pod(pod)
            ?.containers.some(
              (each) => each.name === container && each.restarts === 1 && each.state === 'running',
            ),
        );
        await cluster.untilSettled({ size: 3 });
        testbed.note(`settled ${seconds(Date.now() - Date.parse(at))} after the kill at ${at}`);
        await writer.untilMore(20);
        await assertInvariants(cluster, {
          size: 3,
          writer,
          restarts: { [`${pod}/${container}`]: 1 },
        });
        assert.deepEqual(memberIds(cluster), ids, 'the members are the same as before');
      },
    );
  }
}

e2eTest(
  'the Pod of the leader is deleted: a new leader is elected, and the Pod returns as the same member',
  { minutes: 8 },
  async (testbed) => {
    const { cluster, writer, ids } = await startClusterWithWriter(testbed);
    const pod = cluster.leader();
    const startedMs = performance.now();
    await replacePods(cluster, [pod]);
    await cluster.untilSettled({ size: 3 });
    testbed.note(`settled ${seconds(performance.now() - startedMs)} after the deletion`);
    await writer.untilMore(20);
    await assertInvariants(cluster, { size: 3, writer });
    assert.deepEqual(memberIds(cluster), ids, 'the members are the same as before');
  },
);

e2eTest(
  'all Pods are deleted at once: the same members return with all data',
  { minutes: 8 },
  async (testbed) => {
    const { cluster, writer, ids } = await startClusterWithWriter(testbed);
    const startedMs = performance.now();
    await replacePods(
      cluster,
      cluster.pods().map(({ name }) => name),
    );
    await cluster.untilSettled({ size: 3 });
    testbed.note(`settled ${seconds(performance.now() - startedMs)} after the deletion`);
    await writer.untilMore(20);
    // The cluster has no quorum while all Pods terminate, and the operator reports that.
    const warnings = [{ about: 'EtcdCluster/demo', reason: 'QuorumLost' }];
    await assertInvariants(cluster, { size: 3, writer, warnings });
    assert.deepEqual(memberIds(cluster), ids, 'the members are the same as before');
  },
);

async function startClusterWithWriter(
  testbed: Testbed,
): Promise<{ readonly cluster: TestCluster; readonly writer: Writer; readonly ids: readonly string[] }> {
  const cluster = await applyCluster(testbed, { spec: { size: 3 } });
  await cluster.untilSettled({ size: 3 });
  const writer = await startWriter(cluster);
  await writer.untilMore(50);
  await writer.section('the fault');
  return { cluster, writer, ids: memberIds(cluster) };
}

function podWithRole(cluster: TestCluster, role: 'leader' | 'follower'): string {
  const leader = cluster.leader();
  const pod = cluster.pods().find(({ name }) => (name === leader) === (role === 'leader'));
  assert.ok(pod !== undefined);
  return pod.name;
}

function memberIds(cluster: TestCluster): readonly string[] {
  return (cluster.status().members ?? []).map(({ name, id }) => `${name} ${id}`);
}
