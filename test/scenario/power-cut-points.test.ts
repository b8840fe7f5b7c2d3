/** F56: a power cut between any two actions of an agent, in each of its procedures. */

import assert from 'node:assert/strict';
import { type TestContext, test } from 'node:test';
import { NO_FAULTY_DISKS } from '../support/faulty-disk.ts';
import { until } from '../support/poll-until.ts';
import { TRIED_ETCD_VERSIONS } from '../support/tried-etcd-versions.ts';
import { startWriter } from './support/acknowledged-writer.ts';
import type { ScenarioOptions } from './support/cluster-fixture.ts';
import { assertInvariants } from './support/cluster-invariants.ts';
import { assertReached, killAtEachStep, NO_BACKOFF } from './support/kill-at-each-step.ts';
import { startClusterOnDisks } from './support/power-cuts.ts';
import { replaceData } from './support/replace-data.ts';
import { saveSnapshot } from './support/save-snapshot.ts';
import { EARLY_SNAPSHOTS, quarantined } from './support/volumes.ts';
import { waitUntilHealthy } from './support/wait-until-healthy.ts';

const TIMEOUT_MS = 180_000;
const ANY = Number.POSITIVE_INFINITY;
const skip = NO_FAULTY_DISKS;

async function startWithWrites(t: TestContext, options: ScenarioOptions & { disks?: number }) {
  // Without periodic commits of the journal, only what was synced survives.
  const scenario = await startClusterOnDisks(t, { backOff: NO_BACKOFF, commitSeconds: 600, ...options });
  await waitUntilHealthy(scenario, options.size);
  const writer = startWriter(scenario);
  await writer.waitForWrites(100);
  return { scenario, writer };
}

for (const version of TRIED_ETCD_VERSIONS) {
  test(`F56: members join and leave with a power cut at each step (${version})`, { skip }, async (t) => {
    const options = { size: 1, disks: 3, version, etcdOptions: EARLY_SNAPSHOTS };
    const { scenario, writer } = await startWithWrites(t, options);

    const joining = killAtEachStep(scenario, scenario.cutPower);
    scenario.local().resize(3);
    await waitUntilHealthy(scenario, 3, TIMEOUT_MS);
    joining.stop();
    assertReached(joining, ['1: join-as-learner NotListed', '2: start-joined Registered']);

    // A terminating Pod does not restart, so it is the remaining member that loses power.
    const leaving = killAtEachStep(
      scenario,
      () => scenario.cutPower(0),
      ({ line }) => line['verdict'] === 'leave' || line['membershipCall'] !== undefined,
    );
    scenario.local().resize(1);
    await waitUntilHealthy(scenario, 1, TIMEOUT_MS);
    leaving.stop();
    assertReached(leaving, ['1: leave ScaledAway', '1: MemberRemove ', '2: MemberRemove ']);

    await assertInvariants(scenario, { voters: 1, writers: [writer], etcdExits: ANY });
  });

  test(`F56: members are defragmented with a power cut at each step (${version})`, { skip }, async (t) => {
    const etcdOptions = { quotaBackendBytes: 24 * 1024 ** 2 };
    const { scenario, writer } = await startWithWrites(t, { size: 3, version, etcdOptions });
    const client = scenario.clients.of(scenario.clientUrl(0));
    const succeeds = (call: Promise<unknown>) =>
      call.then(
        () => true,
        () => false,
      );
    await until(async () => !(await succeeds(client.put('large').value('x'.repeat(500_000)).exec())));

    const steps = killAtEachStep(scenario, () => scenario.cutPower(0, 1, 2));
    const { header } = await client.maintenance.status();
    await until(() => succeeds(client.kv.compact({ revision: header.revision })));
    await scenario.journal.until(
      'the alarm is disarmed',
      () => [...steps.killedAt].some((step) => step.includes('disarm-space-alarm')),
      TIMEOUT_MS,
    );
    steps.stop();
    assert.ok([...steps.killedAt].some((step) => step.includes('defragment')));

    await writer.waitForWrites(20);
    const calls = { add: 2, promote: 2 };
    await assertInvariants(scenario, { voters: 3, writers: [writer], calls, etcdExits: ANY });
  });

  test(`F56: a restore completes with a power cut at each step (${version})`, { skip }, async (t) => {
    const { scenario, writer } = await startWithWrites(t, { size: 3, version });
    await writer.stop();
    const snapshot = await saveSnapshot(t, scenario);
    await scenario.clients.of(scenario.clientUrl(0)).put('later').value('lost');
    await replaceData(t, scenario, snapshot);

    const steps = killAtEachStep(scenario, scenario.cutPower, ({ line }) => line['verdict'] === undefined);
    await Promise.all([0, 1, 2].map((ordinal) => scenario.local().deletePod(ordinal)));
    await waitUntilHealthy(scenario, 3, TIMEOUT_MS);
    steps.stop();
    assert.ok([...steps.killedAt].some((step) => step.includes('take-restored-data')));

    assert.equal(await scenario.clients.of(scenario.clientUrl(0)).get('later').string(), null);
    for (const ordinal of [0, 1, 2]) {
      assert.match(quarantined(scenario, ordinal).join(), /DataDiscarded/);
    }
    await assertInvariants(scenario, { voters: 3, writers: [writer], etcdExits: ANY, clusterIds: 2 });
  });
}
