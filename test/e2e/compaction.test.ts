import assert from 'node:assert/strict';
import { put } from './support/backup-steps.ts';
import { e2eTest } from './support/e2e-test.ts';
import { runCommands } from './support/manual-page.ts';
import { messageIfTrue } from './support/restore-steps.ts';
import { applyCluster } from './support/test-cluster.ts';

e2eTest(
  'status and doctor warn about uncompacted history, and their patch works',
  { minutes: 6 },
  async (testbed) => {
    const cluster = await applyCluster(testbed, { spec: { size: 1, etcd: { quotaBackendBytes: '16Mi' } } });
    await cluster.untilSettled({ size: 1 });
    for (let write = 0; write < 20; write++) {
      await put(cluster, 'large', 'x'.repeat(300_000));
    }
    const { view } = testbed.space;
    const message = await view.until('the status warns', () => messageIfTrue(cluster, 'CompactionNeeded'));
    assert.match(
      await runCommands(testbed, 'kubectl etcd doctor demo || true'),
      /nothing compacts[\s\S]*autoCompactionRetention/,
    );
    await runCommands(testbed, message.slice(message.indexOf('kubectl ')));
    await view.until(
      'the warning is gone',
      () => !cluster.status().conditions?.some(({ type }) => type === 'CompactionNeeded'),
    );
  },
);
