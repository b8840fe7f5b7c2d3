/** Restarts the API server while a cluster scales. */

import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { e2eTest } from '../support/e2e-test.ts';
import type { WarningPattern } from '../support/expected-warning.ts';
import { assertInvariants } from '../support/oracle.ts';
import { readRunFacts } from '../support/run-facts.ts';
import { applyCluster } from '../support/test-cluster.ts';
import { startWriter } from '../support/writer.ts';

const RESTART_MS_MAX = 180_000;

/** Warnings from Kubernetes components that call the API server during the restart. */
const API_OUTAGE_WARNINGS: readonly WarningPattern[] = [
  { about: 'Pod', reason: 'FailedScheduling', message: /dial tcp|refused|EOF/ },
  // Right after a restart, the API server can still return the unbound state of a PVC to a kubelet.
  { about: 'Pod', reason: 'FailedMount', message: /dial tcp|refused|EOF|timed out|PVC is not bound/ },
];

const { restartApi } = readRunFacts();
if (restartApi !== undefined) {
  e2eTest(
    'the API server restarts during a scale-up: no write is lost, and the cluster reaches the desired size',
    { minutes: 8 },
    async (testbed) => {
      const cluster = await applyCluster(testbed, { spec: { size: 3 } });
      await cluster.untilSettled({ size: 3 });
      const writer = await startWriter(cluster);
      await writer.untilMore(50);
      await writer.section('the API server restarts');
      await cluster.edit({ size: 5 });
      const [program = '', ...args] = restartApi;
      const { status, stderr } = spawnSync(program, args, { encoding: 'utf8', timeout: RESTART_MS_MAX });
      assert.equal(status, 0, stderr);
      await cluster.untilSettled({ size: 5 }, RESTART_MS_MAX);
      await writer.untilMore(50);
      await assertInvariants(cluster, { size: 5, writer, warnings: API_OUTAGE_WARNINGS });
    },
  );

  e2eTest(
    'the API server restarts during a scale-down from 3 to 1: the leaving members retry, and one member keeps serving',
    { minutes: 8 },
    async (testbed) => {
      const cluster = await applyCluster(testbed, { spec: { size: 3 } });
      await cluster.untilSettled({ size: 3 });
      const writer = await startWriter(cluster);
      await writer.untilMore(50);
      await writer.section('the API server restarts while demo-1 leaves');
      await cluster.edit({ size: 1 });
      await cluster.space.view.until('demo-1 is deleted', () =>
        cluster.pods().some(({ name, deleting }) => name === 'demo-1' && deleting),
      );
      const [program = '', ...args] = restartApi;
      const { status, stderr } = spawnSync(program, args, { encoding: 'utf8', timeout: RESTART_MS_MAX });
      assert.equal(status, 0, stderr);
      await cluster.untilSettled({ size: 1 }, RESTART_MS_MAX);
      await writer.untilMore(50);
      await assertInvariants(cluster, { size: 1, writer, warnings: API_OUTAGE_WARNINGS });
    },
  );
}
