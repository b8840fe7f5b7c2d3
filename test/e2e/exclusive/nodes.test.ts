/** Drains, stops and partitions nodes. These tests run alone, because they would disturb other tests. */
import assert from 'node:assert/strict';
import { e2eTest } from '../support/e2e-test.ts';
import type { WarningPattern } from '../support/expected-warning.ts';
import { actOnNode } from '../support/nodes.ts';
import { assertInvariants } from '../support/oracle.ts';
import { readRunFacts } from '../support/run-facts.ts';
import { seconds } from '../support/seconds.ts';
import { applyCluster, type TestCluster } from '../support/test-cluster.ts';
import { startWriter } from '../support/writer.ts';

const DRAIN_SECONDS = 60;
/** `kubectl drain` retries a denied eviction every 5 s. */
const DENIED_SECONDS = 12;

/** The Warnings that Kubernetes emits for Pods on an unavailable node. */
const NODE_WARNINGS: readonly WarningPattern[] = [
  { about: 'Pod', reason: 'NodeNotReady' },
  { about: 'Pod', reason: 'FailedScheduling' },
  { about: 'Pod', reason: 'Unhealthy' },
  { about: 'Pod', reason: 'FailedMount' },
  { about: 'Pod', reason: 'FailedCreatePodSandBox' },
  { about: 'Pod', reason: 'SandboxChanged' },
];

const facts = readRunFacts();

e2eTest(
  'a node is drained: one member is evicted, a second eviction is denied, and all members return with the node',
  {
    minutes: 10,
    // If the operator runs on this machine, the Kubernetes cluster may be shared with other users.
    skip:
      facts.deployment === undefined
        ? 'cordoning a node would disturb other users of the cluster'
        : undefined,
  },
  async (testbed) => {
    // The name must be unique, because `kubectl drain` selects Pods by label in all namespaces.
    const name = `drained-${testbed.facts.run}`;
    const cluster = await applyCluster(testbed, { name, spec: { size: 3 } });
    await cluster.untilSettled({ size: 3 });
    const leader = cluster.leader();
    const [first, second] = [leader, ...cluster.pods().map((pod) => pod.name)].flatMap((pod, index, all) =>
      all.indexOf(pod) === index ? [nodeOf(cluster, pod)] : [],
    );
    assert.ok(
      first !== undefined && second !== undefined && first !== second,
      'members are on several nodes',
    );
    const writer = await startWriter(cluster, [first, second]);
    await writer.untilMore(50);
    await writer.section('drained');
    const drain = async (node: string, secondsMax: number): Promise<number> => {
      const flags = ['--ignore-daemonsets', '--delete-emptydir-data', `--timeout=${secondsMax}s`];
      const only = `--pod-selector=etcd.etcd.io/cluster=${name}`;
      const { code } = await testbed.kubectl.run(['drain', node, only, ...flags], {
        timeoutMs: secondsMax * 2_000,
      });
      return code;
    };
    try {
      assert.equal(await drain(first, DRAIN_SECONDS), 0, `draining ${first}`);
      await writer.untilMore(50);
      const isUnscheduled = cluster.pods().some(({ node }) => node === '');
      if (isUnscheduled) {
        // The evicted Pod cannot move because of its local volume, so the PodDisruptionBudget is used up.
        assert.notEqual(await drain(second, DENIED_SECONDS), 0, `draining ${second}, too`);
        await writer.untilMore(50);
      }
    } finally {
      await testbed.kubectl.must(['uncordon', first, second]);
    }
    await writer.section('the nodes are back');
    await assertInvariants(cluster, { size: 3, writer, warnings: NODE_WARNINGS });
  },
);

if (facts.nodectl !== undefined) {
  for (const [what, down, up] of [
    ['dies', 'stop', 'start'],
    ['is partitioned', 'cut', 'heal'],
  ] as const) {
    e2eTest(
      `the node of the leader ${what}: a new leader is elected, Degraded is reported, and all members return with the node`,
      { minutes: 12 },
      async (testbed) => {
        const cluster = await applyCluster(testbed, { spec: { size: 3 } });
        await cluster.untilSettled({ size: 3 });
        const before = (cluster.status().members ?? []).map(({ name, id }) => `${name} ${id}`);
        const [pod, node] = [cluster.leader(), nodeOf(cluster, cluster.leader())];
        // Another operator Pod would start only after Kubernetes marks the node as lost, which takes a minute or more.
        await testbed.operator.moveOffNodes(node);
        const writer = await startWriter(cluster, [node]);
        await writer.untilMore(50);
        await writer.section(`${node} ${what}`);
        actOnNode(facts, node, down);
        const startedMs = performance.now();
        try {
          await cluster.space.view.until(
            'another member is the leader',
            () => (cluster.status().leader ?? pod) !== pod,
          );
          testbed.note(`the status shows a new leader after ${seconds(performance.now() - startedMs)}`);
          const degraded = await cluster.space.view.until('Degraded is True', () =>
            cluster.status().conditions?.find(({ type, status }) => type === 'Degraded' && status === 'True'),
          );
          testbed.note(`reported after ${seconds(performance.now() - startedMs)}: ${degraded.message}`);
          assert.ok(degraded.message.includes(pod), degraded.message);
          await writer.untilMore(200);
        } finally {
          actOnNode(facts, node, up);
        }
        await writer.section(`${node} is back`);
        const backMs = performance.now();
        await cluster.untilSettled({ size: 3 }, NODE_BACK_MS_MAX);
        testbed.note(`settled ${seconds(performance.now() - backMs)} after the node was back`);
        await assertInvariants(cluster, {
          size: 3,
          writer,
          warnings: NODE_WARNINGS,
          restartedNodes: down === 'stop' ? [node] : [],
        });
        const after = (cluster.status().members ?? []).map(({ name, id }) => `${name} ${id}`);
        assert.deepEqual(after, before, 'the members are the same as before');
      },
    );
  }
}

e2eTest(
  'a node is marked out of service: its member rejoins on another node as a new member, with a new volume',
  { minutes: 12, skip: facts.nodectl === undefined ? 'QUORATE_E2E_NODECTL is not set' : undefined },
  async (testbed) => {
    const cluster = await applyCluster(testbed, { spec: { size: 3 } });
    await cluster.untilSettled({ size: 3 });
    const [lost] = cluster.pods().filter(({ name }) => name !== cluster.leader());
    assert.ok(lost !== undefined);
    const { name, node } = lost;
    await testbed.operator.moveOffNodes(node);
    const writer = await startWriter(cluster, [node]);
    await writer.untilMore(50);
    await writer.section(`${node} is lost`);
    actOnNode(facts, node, 'stop');
    try {
      // Kubernetes ignores the taint while the node is still ready.
      await testbed.kubectl.must(
        ['wait', '--for=condition=Ready=Unknown', `node/${node}`, '--timeout=120s'],
        {
          timeoutMs: 130_000,
        },
      );
      const declaredMs = performance.now();
      await testbed.kubectl.must(['taint', 'node', node, `${OUT_OF_SERVICE}=nodeshutdown:NoExecute`]);
      await cluster.untilSettled({ size: 3 }, RESCHEDULE_MS_MAX);
      testbed.note(
        `three voters again ${seconds(performance.now() - declaredMs)} after the node was declared lost`,
      );
      const now = cluster.pods().find((pod) => pod.name === name);
      assert.ok(now !== undefined && now.node !== node, `${name} has moved to ${now?.node}`);
      await writer.untilMore(50);
    } finally {
      actOnNode(facts, node, 'start');
      await testbed.kubectl.must(['taint', 'node', node, `${OUT_OF_SERVICE}-`]);
    }
    await assertInvariants(cluster, {
      size: 3,
      writer,
      restartedNodes: [node],
      warnings: [
        ...NODE_WARNINGS,
        { about: 'EtcdCluster/demo', reason: 'VolumeGivenUp' },
        { about: 'EtcdCluster/demo', reason: 'MemberGivesUp', message: /LostIdentity/ },
      ],
    });
  },
);

const OUT_OF_SERVICE = 'node.kubernetes.io/out-of-service';
/** Kubernetes checks for Pods on out-of-service nodes every 20 s. */
const RESCHEDULE_MS_MAX = 120_000;
/** The time for a node to boot, restart its Pods and become ready again. */
const NODE_BACK_MS_MAX = 240_000;

function nodeOf(cluster: TestCluster, pod: string): string {
  return cluster.pods().find(({ name }) => name === pod)?.node ?? '';
}
