/** When no operator runs, the alert fires and the command that `kubectl etcd why` prints resolves it. */
import assert from 'node:assert/strict';
import { applyCluster, type TestCluster } from '../support/a-cluster.ts';
import { e2eTest } from '../support/e2e-test.ts';
import { seconds } from '../support/seconds.ts';
import { commandIn, NOTICED_MS_MAX, waitOf } from './go-through.ts';
import { NO_DEPLOYED_OPERATOR, type Tools, withPrometheus } from './with-prometheus.ts';

e2eTest('on call: no operator runs', { minutes: 25, skip: NO_DEPLOYED_OPERATOR }, (ground) =>
  withPrometheus(ground, async (tools) => {
    const cluster = await applyCluster(ground, { spec: { size: 1 } });
    await cluster.untilSettled({ size: 1 });
    try {
      await loseOperator(cluster, tools);
    } finally {
      // Whatever came of it, the cluster has to go.
      await ground.operator.start();
    }
  }),
);

async function loseOperator(cluster: TestCluster, { prometheus, terminal }: Tools): Promise<void> {
  const { ground, space, name } = cluster;
  const labels = { alertname: 'EtcdOperatorSilent' };
  await ground.operator.stop();
  const startedMs = performance.now();
  await prometheus.untilFiring(labels, waitOf(labels.alertname) + NOTICED_MS_MAX);
  ground.note(`${labels.alertname} fired after ${seconds(performance.now() - startedMs)}`);
  const line = await terminal.why(space.namespace, name);
  ground.note(line);
  assert.match(line, /^No operator runs/);
  const typedMs = performance.now();
  await terminal.type(commandIn(line));
  await cluster.edit({ size: 3 });
  await cluster.untilSettled({ size: 3 });
  await prometheus.untilOver(labels, NOTICED_MS_MAX);
  ground.note(`the alert ended ${seconds(performance.now() - typedMs)} after the command`);
}
