/** The etcd chart under Flux's own source-controller and helm-controller. */

import assert from 'node:assert/strict';
import { assertRootPassword, EXISTING_SECRET_VALUES, storeRootPassword } from './support/chart-steps.ts';
import { e2eTest } from './support/e2e-test.ts';
import { startFlux } from './support/flux.ts';
import { NAME, openRelease } from './support/helm-release.ts';
import { resourcesWith } from './support/resources.ts';
import { startWriter } from './support/writer.ts';

/** No node has this many CPUs, so a Pod with these resources stays Pending. */
const UNSCHEDULABLE = { resources: resourcesWith({ cpu: '1000' }) };
const CORRECTED = { resources: resourcesWith({ cpu: '50m' }) };
/** Enough for the hook to finish, so that the upgrade times out after it has changed the StatefulSet. */
const UPGRADE_SECONDS = 45;

const FAILING_UPGRADES = { restart: UNSCHEDULABLE, 'scale-up': { ...UNSCHEDULABLE, replicaCount: 5 } };

for (const [what, values] of Object.entries(FAILING_UPGRADES)) {
  e2eTest(
    `Flux rolls back a ${what} that times out, and loses no write`,
    { minutes: 15 },
    async (testbed) => {
      const { space } = testbed;
      const release = await openRelease(testbed);
      await using flux = await startFlux(testbed, release);
      await flux.apply({});
      assert.match((await flux.outcome()).conditions['Ready'] ?? '', /^True InstallSucceeded/);
      const record = await release.record();
      const writer = await startWriter({ testbed, space, name: NAME }, [], `${NAME}-connection`);
      const assertServing = async () => {
        await release.untilReady(3);
        await writer.untilMore(20);
        assert.equal((await release.etcdctl('member', 'list')).match(/, started,.*false$/gm)?.length, 3);
        assert.deepEqual(await release.record(), record);
      };

      await writer.section('timeout and rollback');
      await flux.apply(values, UPGRADE_SECONDS);
      const { conditions } = await flux.outcome();
      // If the time runs out while Helm polls, it reports the error of that request instead.
      const timedOut = /^False UpgradeFailed: .*(timeout.*StatefulSet|would exceed context deadline)/s;
      assert.match(conditions['Released'] ?? '', timedOut);
      assert.match(conditions['Remediated'] ?? '', /^True RollbackSucceeded/);
      await assertServing();

      await writer.section('corrected values');
      await flux.apply(CORRECTED);
      assert.match((await flux.outcome()).conditions['Ready'] ?? '', /^True UpgradeSucceeded/);
      await assertServing();
      await writer.finish();
    },
  );
}

e2eTest('under Flux, a password rotated in its Secret needs no upgrade', { minutes: 10 }, async (testbed) => {
  await using flux = await startFlux(testbed, await openRelease(testbed));
  await storeRootPassword(testbed, 'first-pear');
  await flux.apply({ replicaCount: 1, ...EXISTING_SECRET_VALUES });
  assert.match((await flux.outcome()).conditions['Ready'] ?? '', /^True InstallSucceeded/);
  await assertRootPassword(testbed, 'first-pear');

  await storeRootPassword(testbed, 'second-pear');
  await assertRootPassword(testbed, 'second-pear', 'first-pear');
  assert.equal((await flux.outcome()).revision, 1);
});
