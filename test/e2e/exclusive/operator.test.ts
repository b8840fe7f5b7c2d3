/** The operator is stopped or killed. Agents heal the cluster without it, and it resumes its work after a restart. */
import assert from 'node:assert/strict';
import { assertNoChanges } from '../support/assert-no-changes.ts';
import { e2eTest } from '../support/e2e-test.ts';
import { gatewayOf } from '../support/etcd-request.ts';
import { assertInvariants } from '../support/oracle.ts';
import { replacePods } from '../support/replace-pods.ts';
import { seconds } from '../support/seconds.ts';
import { signalContainer } from '../support/signal-container.ts';
import { applyCluster, type TestCluster } from '../support/test-cluster.ts';
import { startWriter } from '../support/writer.ts';

e2eTest(
  'without an operator, members recover from a kill, a Pod deletion and a lost volume, and the status catches up later',
  { minutes: 10 },
  async (testbed) => {
    const cluster = await applyCluster(testbed, { spec: { size: 3 } });
    await cluster.untilSettled({ size: 3 });
    const writer = await startWriter(cluster);
    await writer.untilMore(50);
    await testbed.operator.stop();
    const leader = cluster.leader();
    const [killed = '', emptied = ''] = cluster.pods().flatMap(({ name }) => (name === leader ? [] : [name]));

    await writer.section('etcd of a follower is killed');
    await signalContainer(cluster, killed, 'etcd');
    await untilServing(cluster, killed, 1);
    await writer.section('the Pod of the leader is deleted');
    await replacePods(cluster, [leader]);
    await untilServing(cluster, leader, 0);
    await writer.section('a follower loses its volume');
    await replacePods(cluster, [emptied], { claims: true });
    await untilServing(cluster, emptied, 0);
    await writer.section('the size is changed');
    await cluster.edit({ size: 5 });
    assert.equal(cluster.pods().length, 3, 'no Pod is created without an operator');
    await writer.untilMore(20);

    await writer.section('the operator is back');
    const startedMs = performance.now();
    await testbed.operator.start();
    await cluster.untilSettled({ size: 5 });
    testbed.note(
      `the status is current and two members have joined ${seconds(performance.now() - startedMs)} after the operator started`,
    );
    await assertInvariants(cluster, {
      size: 5,
      writer,
      restarts: { [`${killed}/etcd`]: 1 },
      warnings: [{ about: 'EtcdCluster/demo', reason: 'MemberGivesUp', message: /LostIdentity/ }],
    });
  },
);

e2eTest(
  'an operator that is restarted at every step still completes the creation and scaling of a cluster',
  { minutes: 15 },
  async (testbed) => {
    const cluster = await applyCluster(testbed, { spec: { size: 3 } });
    const { view } = cluster.space;
    const ready = (): number => cluster.pods().filter((pod) => pod.ready).length;
    const replicas = (): unknown => {
      const spec = view.statefulSet('demo')?.['spec'];
      return typeof spec === 'object' && spec !== null && 'replicas' in spec ? spec.replicas : undefined;
    };
    await restartAtEachStep(cluster, [
      ['the finalizer is set', () => (cluster.object().metadata.finalizers ?? []).length > 0],
      ['the formation record exists', () => view.record('demo') !== undefined],
      ['the StatefulSet exists', () => view.statefulSet('demo') !== undefined],
      ['the cluster has a status', () => cluster.object().status?.phase !== undefined],
      ['a Pod exists', () => cluster.pods().length > 0],
      ['the cluster is formed', () => view.record('demo')?.phase === 'Formed'],
      ['two members serve', () => ready() >= 2],
    ]);
    await cluster.untilSettled({ size: 3 });
    const writer = await startWriter(cluster);
    await writer.section('3 to 5');
    await cluster.edit({ size: 5 });
    await restartAtEachStep(cluster, [
      ['the StatefulSet is edited', () => replicas() === 5],
      ['a fourth Pod exists', () => cluster.pods().length > 3],
      ['four members serve', () => ready() >= 4],
    ]);
    await cluster.untilSettled({ size: 5 });
    await writer.section('5 to 3');
    await cluster.edit({ size: 3 });
    await restartAtEachStep(cluster, [
      ['the StatefulSet is edited', () => replicas() === 3],
      ['a Pod leaves', () => cluster.pods().some(({ deleting }) => deleting) || cluster.pods().length < 5],
    ]);
    await assertInvariants(cluster, { size: 3, writer });
  },
);

/** Much longer than an operator needs to read all objects and poll all agents. */
const QUIET_MS = 20_000;

e2eTest(
  'an operator that restarts with a settled cluster changes no object and emits no Event',
  { minutes: 8 },
  async (testbed) => {
    const cluster = await applyCluster(testbed, { spec: { size: 3 } });
    await cluster.untilSettled({ size: 3 });
    // For a short time after the last member has joined, the agents compare hashes and record the result.
    await testbed.operator.stop();
    await assertNoChanges(testbed, cluster.space, QUIET_MS, ({ kind }) => kind !== 'Event');
    await testbed.operator.start();
    await assertNoChanges(testbed, cluster.space, QUIET_MS, () => true);
    await assertInvariants(cluster, { size: 3 });
  },
);

type Step = readonly [what: string, isReached: () => boolean];

/** Restarts the operator as soon as each step is observed. Alternates between killing it and stopping it gracefully. */
async function restartAtEachStep({ testbed, space }: TestCluster, steps: readonly Step[]): Promise<void> {
  for (const [index, [what, isReached]] of steps.entries()) {
    await space.view.until(what, isReached);
    await (index % 2 === 0 ? testbed.operator.kill() : testbed.operator.stop());
    await testbed.operator.start();
  }
}

/** Waits until the Pod is ready with `restarts` restarts of etcd, and checks that all three members are voters. */
async function untilServing(cluster: TestCluster, pod: string, restarts: number): Promise<void> {
  const startedMs = performance.now();
  await cluster.space.view.until(`${pod} serves again`, () => {
    const found = cluster.space.view.pod(pod);
    const etcd = found?.containers.find(({ name }) => name === 'etcd');
    return found?.ready === true && !found.deleting && etcd?.restarts === restarts;
  });
  const gateway = gatewayOf(cluster);
  const { members } = await gateway.listMembers(pod);
  assert.deepEqual(members.map(({ name }) => name).toSorted(), ['demo-0', 'demo-1', 'demo-2']);
  assert.ok(members.every(({ isLearner }) => !isLearner));
  cluster.testbed.note(
    `${pod} serves again after ${seconds(performance.now() - startedMs)}, without an operator`,
  );
}
