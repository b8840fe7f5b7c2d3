/** When no operator runs, the alert fires and the command that `kubectl etcd why` prints resolves it. */
import assert from 'node:assert/strict';
import { e2eTest } from '../support/e2e-test.ts';
import { seconds } from '../support/seconds.ts';
import { applyCluster, type TestCluster } from '../support/test-cluster.ts';
import { alertDelayMsOf, commandIn, NOTICED_MS_MAX } from './run-incident.ts';
import { NO_DEPLOYED_OPERATOR, type Tools, withPrometheus } from './with-prometheus.ts';

e2eTest('on call: no operator runs', { minutes: 25, skip: NO_DEPLOYED_OPERATOR }, (testbed) =>
  withPrometheus(testbed, async (tools) => {
    const cluster = await applyCluster(testbed, { spec: { size: 1 } });
    await cluster.untilSettled({ size: 1 });
    try {
      await loseOperator(cluster, tools);
    } finally {
      // The cluster can only be deleted while an operator runs, so start it even if the test failed.
      await testbed.operator.start();
    }
  }),
);

async function loseOperator(cluster: TestCluster, { prometheus, terminal }: Tools): Promise<void> {
  const { testbed, space, name } = cluster;
  const labels = { alertname: 'EtcdOperatorSilent' };
  await testbed.operator.stop();
  const startedMs = performance.now();
  await prometheus.untilFiring(labels, alertDelayMsOf(labels.alertname) + NOTICED_MS_MAX);
  testbed.note(`${labels.alertname} fired after ${seconds(performance.now() - startedMs)}`);
  const { line, diagnosis } = await terminal.why(space.namespace, name);
  testbed.note(line);
  assert.equal(diagnosis, 'OperatorDown', line);
  assert.match(commandIn(line), / scale deployment /);
  const typedMs = performance.now();
  await terminal.type(commandIn(line));
  await cluster.edit({ size: 3 });
  await cluster.untilSettled({ size: 3 });
  await prometheus.untilResolved(labels, NOTICED_MS_MAX);
  testbed.note(`the alert was resolved ${seconds(performance.now() - typedMs)} after the command`);
}
