/** The operator is upgraded while a migration that the first release with migrations has started is paused. */

import assert from 'node:assert/strict';
import { CHART_FORMAT_1_COMMIT, whyNotBuilt } from '../../../scripts/tools/ensure-earlier-release.ts';
import { e2eTest } from '../support/e2e-test.ts';
import {
  currentRelease,
  EARLIER_RELEASE,
  earlierRelease,
  installRelease,
} from '../support/earlier-release.ts';
import { runCommands } from '../support/manual-page.ts';
import {
  assertMoved,
  editMigration,
  membershipOf,
  pauseMigration,
  TARGET,
  untilState,
} from '../support/migration-steps.ts';
import { startClients } from '../support/unchanged-clients.ts';

for (const ending of ['finished', 'aborted']) {
  e2eTest(
    `a migration that an earlier release has paused can be ${ending}`,
    { minutes: 12, lenient: EARLIER_RELEASE, skip: whyNotBuilt(CHART_FORMAT_1_COMMIT) },
    async (testbed) => {
      try {
        await installRelease(testbed, await earlierRelease(testbed, CHART_FORMAT_1_COMMIT));
        const { source, before } = await pauseMigration(testbed, 3);
        const clients = await startClients(testbed, source, ['http://etcd:2379']);
        // The request is made first, so that the abort meets the agents of the earlier release.
        await testbed.operator.stop();
        await editMigration(testbed, { action: ending === 'aborted' ? 'Abort' : 'CutOver' });
        await installRelease(testbed, currentRelease(testbed));
        if (ending === 'aborted') {
          await untilState(testbed, 'Aborted');
          assert.deepEqual(await membershipOf(source.etcdctl), before);
          await clients.finishWrites();
          return;
        }
        await untilState(testbed, 'Retiring');
        await runCommands(testbed, `kubectl etcd migrate ${TARGET} --cut-over --service etcd --yes`);
        await assertMoved(testbed, before.clusterId, clients);
      } finally {
        await installRelease(testbed, currentRelease(testbed));
      }
    },
  );
}
