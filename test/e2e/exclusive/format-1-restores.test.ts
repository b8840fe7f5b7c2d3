/** The operator is upgraded from format 1 of the restore record while a restore is running. */
import assert from 'node:assert/strict';
import { RESTORE_FORMAT_1_COMMIT, whyNotBuilt } from '../../../scripts/tools/ensure-earlier-release.ts';
import { beginRestore, keysOf, put, restore } from '../support/backup-steps.ts';
import { e2eTest } from '../support/e2e-test.ts';
import {
  currentRelease,
  EARLIER_RELEASE,
  earlierRelease,
  installRelease,
} from '../support/earlier-release.ts';
import {
  BACKED_UP,
  CURRENT,
  createBackedUpCluster,
  holdBeforeCommit,
  limitPods,
  REPLACE,
  resultOf,
} from '../support/restore-steps.ts';

for (const ending of ['completes', 'rolls back']) {
  e2eTest(
    `a restore that an operator of format 1 has started ${ending} after the upgrade`,
    { minutes: 12, lenient: EARLIER_RELEASE, skip: whyNotBuilt(RESTORE_FORMAT_1_COMMIT) },
    async (testbed) => {
      const { space } = testbed;
      try {
        await installRelease(testbed, await earlierRelease(testbed, RESTORE_FORMAT_1_COMMIT));
        const cluster = await createBackedUpCluster(testbed, { size: 1 });
        await restore(space, 'finished', REPLACE);
        await put(cluster, 'shop/later', 'yes');
        await holdBeforeCommit(cluster, 'running');
        await space.view.until('the member has stopped', () => cluster.pods().length === 0);

        await installRelease(testbed, currentRelease(testbed));
        await space.kubectl.must([
          'wait',
          'etcdrestore/running',
          '--for=jsonpath={.status.state}=Seeding',
          '--timeout=50s',
        ]);
        if (ending === 'rolls back') {
          await space.kubectl.must(['delete', 'etcdrestore', 'running']);
        }
        await limitPods(space, undefined);
        if (ending === 'completes') {
          assert.equal(await resultOf(space, 'running'), 'Completed Completed');
        }
        await space.kubectl.must(['delete', 'etcdrestore', 'finished']);
        await beginRestore(space, 'finished', REPLACE);
        assert.equal(await resultOf(space, 'finished'), 'Failed AlreadyRan');
        await cluster.untilSettled({ size: 1 });
        assert.deepEqual(await keysOf(cluster, 'shop/'), ending === 'completes' ? BACKED_UP : CURRENT);
      } finally {
        await installRelease(testbed, currentRelease(testbed));
      }
    },
  );
}
