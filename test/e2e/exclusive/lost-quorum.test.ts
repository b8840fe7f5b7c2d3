/** Two of three nodes fail, so quorum is lost. An administrator recovers from the surviving member. */
import assert from 'node:assert/strict';
import { keysOf, put, untilPhase } from '../support/backup-steps.ts';
import { e2eTest } from '../support/e2e-test.ts';
import { actOnNode } from '../support/nodes.ts';
import { assertInvariants } from '../support/oracle.ts';
import { readRunFacts } from '../support/run-facts.ts';
import { seconds } from '../support/seconds.ts';
import { applyCluster, type TestCluster } from '../support/test-cluster.ts';
import { startWriter } from '../support/writer.ts';

/** The time for nodes to boot and become ready again. */
const BACK_MS_MAX = 240_000;

const facts = readRunFacts();

e2eTest(
  'two of three nodes are lost: the status suggests no recovery, but has the values to recover from the survivor',
  { minutes: 15, skip: facts.nodectl === undefined ? 'QUORATE_E2E_NODECTL is not set' : undefined },
  async (testbed) => {
    const cluster = await applyCluster(testbed, { spec: { size: 3 } });
    await cluster.untilSettled({ size: 3 });
    for (let number = 0; number < 20; number++) {
      await put(cluster, `kept/${number}`, 'yes');
    }
    const before = cluster.status().clusterID;
    const [survivor, ...lost] = cluster.pods().toReversed();
    assert.ok(survivor !== undefined);
    const nodes = lost.map(({ node }) => node);
    assert.equal(new Set([survivor.node, ...nodes]).size, 3, 'members are on three nodes');
    await testbed.operator.moveOffNodes(...nodes);
    for (const node of nodes) {
      actOnNode(facts, node, 'stop');
    }
    const lostMs = performance.now();
    try {
      const message = await untilLost(cluster);
      testbed.note(`reported after ${seconds(performance.now() - lostMs)}: ${message}`);
      assert.doesNotMatch(message, /patch etcdcluster/);

      const next = cluster.status().quorumLoss?.nextRecovery;
      assert.ok(next !== undefined);
      const declaredMs = performance.now();
      await cluster.edit({ recovery: { ...next, from: 'Survivor' } });
      const hasNewClusterId = () => (cluster.status().clusterID ?? before) !== before;
      await cluster.space.view.until('a new cluster is formed', hasNewClusterId, BACK_MS_MAX);
      const writer = await startWriter(cluster, nodes);
      testbed.note(`writes resumed ${seconds(performance.now() - declaredMs)} after the command`);
      await writer.untilMore(50);
      for (const node of nodes) {
        actOnNode(facts, node, 'start');
      }
      await cluster.untilSettled({ size: 3 }, BACK_MS_MAX);
      await untilPhase(cluster.space, 'etcdrestore', 'demo-recovery-g2', 'Completed');
      assert.equal(Object.keys(await keysOf(cluster, 'kept/')).length, 20);
      assert.notEqual(cluster.status().clusterID, before);
      await assertInvariants(cluster, {
        size: 3,
        writer,
        restartedNodes: nodes,
        quarantined: cluster.pods().map(({ name }) => name),
        warnings: WARNINGS,
      });
    } finally {
      for (const node of nodes) {
        actOnNode(facts, node, 'start');
      }
    }
  },
);

/** Kubernetes warns about Pods on unavailable nodes. quorate warns about the lost quorum and the replaced data. */
const WARNINGS = [
  ...['NodeNotReady', 'FailedScheduling', 'Unhealthy', 'FailedMount', 'FailedCreatePodSandBox'].map(
    (reason) => ({
      about: 'Pod',
      reason,
    }),
  ),
  { about: 'EtcdCluster/demo', reason: 'QuorumLost' },
  { about: 'EtcdCluster/demo', reason: 'MemberGivesUp', message: /DataDiscarded/ },
];

function untilLost({ space, status }: TestCluster): Promise<string> {
  return space.view.until(
    'QuorumLost is True',
    () => status().conditions?.find((each) => each.type === 'QuorumLost' && each.status === 'True')?.message,
  );
}
