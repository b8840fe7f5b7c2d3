/** Recovery from quorum loss with the kubectl plugin. This test needs no control over the nodes. */
import assert from 'node:assert/strict';
import { keysOf, put } from './support/backup-steps.ts';
import { e2eTest } from './support/e2e-test.ts';
import { assertInvariants } from './support/oracle.ts';
import { replacePods } from './support/replace-pods.ts';
import { openTerminal } from './support/terminal.ts';
import { applyCluster } from './support/test-cluster.ts';
import { startWriter } from './support/writer.ts';

const PINO_INFO = 30;

e2eTest(
  'kubectl etcd recover restores the quorum with every key after two of three volumes are lost',
  { minutes: 10 },
  async (testbed) => {
    const cluster = await applyCluster(testbed, { spec: { size: 3 } });
    await cluster.untilSettled({ size: 3 });
    const keys = Object.fromEntries(Array.from({ length: 10 }, (_, index) => [`kept/${index}`, 'yes']));
    for (const [key, value] of Object.entries(keys)) {
      await put(cluster, key, value);
    }
    const { clusterID } = cluster.status();
    const { namespace, view, logs } = cluster.space;

    await replacePods(cluster, ['demo-1', 'demo-2'], { claims: true });
    await view.until('the status reports the lost quorum and the lost data', () =>
      ['QuorumLost', 'DataLost'].every((lost) =>
        cluster.status().conditions?.some(({ type, status }) => type === lost && status === 'True'),
      ),
    );
    const terminal = openTerminal(testbed, testbed.folder);
    const { line, diagnosis } = await terminal.why(namespace, 'demo');
    assert.equal(diagnosis, 'QuorumLost', line);
    assert.match(line, /kubectl etcd .*recover demo/);
    // If the other members are slow to join, the command returns as soon as the first member serves.
    const output = await terminal.type(`kubectl etcd -n ${namespace} recover demo`, 'demo');
    assert.match(output, /(Completed|Serving): demo serves the data of demo-0/);
    await cluster.space.kubectl.must(
      ['wait', 'etcdrestores', '--all', '--for=jsonpath={.status.phase}=Completed', '--timeout=200s'],
      { timeoutMs: 210_000 },
    );

    await cluster.untilSettled({ size: 3 });
    assert.notEqual(cluster.status().clusterID, clusterID);
    const jobPods = view.history.map(({ name }) => name).filter((name) => /-restore-[a-z0-9]{5}$/.test(name));
    const errors = logs.lines('restore').filter(({ line }) => Number(line['level']) > PINO_INFO);
    assert.equal(new Set(jobPods).size, 1, `a Pod of the Job has failed: ${JSON.stringify(errors)}`);
    assert.deepEqual(await keysOf(cluster, 'kept/'), keys);
    const writer = await startWriter(cluster);
    await writer.untilMore(20);
    const reasons = ['QuorumLost', 'DataLost', 'ClusterFailed', 'MemberNeedsHuman', 'MemberGivesUp'];
    await assertInvariants(cluster, {
      size: 3,
      writer,
      quarantined: ['demo-0'],
      warnings: reasons.map((reason) => ({ about: 'EtcdCluster/demo', reason })),
    });
  },
);
