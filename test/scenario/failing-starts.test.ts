/** etcd fails to start although its data is intact. The data is never quarantined, however many starts fail. */
import assert from 'node:assert/strict';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { startWriter } from './support/acknowledged-writer.ts';
import { type Scenario, startCluster, temporaryFolder } from './support/cluster-fixture.ts';
import { assertInvariants } from './support/cluster-invariants.ts';
import { waitUntilHealthy } from './support/wait-until-healthy.ts';

const NO_NEW_CALLS = { add: 2, promote: 2 };

for (const [before, after] of [
  ['3.6.16', '3.5.35'],
  ['3.7.3', '3.6.16'],
] as const) {
  test(`F51: a member that is downgraded from ${before} to ${after} keeps its data, and serves again after the upgrade`, async (t) => {
    const scenario = await startCluster(t, { size: 3, version: before });
    await waitUntilHealthy(scenario, 3);
    const writer = startWriter(scenario);
    await writer.waitForWrites(20);
    await scenario.local().setEtcdVersion(after, t.signal);
    await scenario.local().deletePod(2);
    await scenario.journal.waitForLine(2, { decision: 'wait', reason: 'EtcdTooOld' });
    await writer.waitForWrites(20);
    await scenario.local().setEtcdVersion(before, t.signal);
    await scenario.local().deletePod(2);
    await waitUntilHealthy(scenario, 3);
    assertNothingQuarantined(scenario);
    await assertInvariants(scenario, { voters: 3, writers: [writer], calls: NO_NEW_CALLS, etcdExits: 3 });
  });
}

test('F19: an etcd that runs out of memory at every start keeps its data, and serves once it has enough memory', async (t) => {
  // etcd maps its entire quota at once, so it reads its configuration and then exits when it opens its database.
  const limitedEtcd = join(temporaryFolder(t), 'etcd');
  let isMemoryLimited = false;
  const scenario = await startCluster(t, {
    size: 3,
    etcdPath: (installed) => {
      writeFileSync(limitedEtcd, `#!/bin/sh\nulimit -v ${MEMORY_KB}\nexec ${installed} "$@"\n`, {
        mode: 0o755,
      });
      return isMemoryLimited ? limitedEtcd : installed;
    },
  });
  await waitUntilHealthy(scenario, 3);
  const writer = startWriter(scenario);
  await writer.waitForWrites(20);
  const { etcdVersion } = scenario.local().template;
  isMemoryLimited = true;
  await scenario.local().setEtcdVersion(etcdVersion, t.signal);
  await scenario.local().deletePod(2);
  await scenario.journal.waitForLine(2, { decision: 'wait', reason: 'OutOfMemory' });
  isMemoryLimited = false;
  await scenario.local().setEtcdVersion(etcdVersion, t.signal);
  await scenario.local().deletePod(2);
  await waitUntilHealthy(scenario, 3);
  assertNothingQuarantined(scenario);
  await assertInvariants(scenario, { voters: 3, writers: [writer], calls: NO_NEW_CALLS, etcdExits: 10 });
});

/** Enough virtual memory for the program, but too little to map a database of up to 10 GB. */
const MEMORY_KB = 10_000_000;

function assertNothingQuarantined({ journal }: Scenario): void {
  assert.deepEqual(journal.findLines(undefined, { decision: 'set-data-aside' }), []);
}
