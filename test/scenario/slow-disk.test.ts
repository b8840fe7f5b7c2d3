/** A leader with a slow disk delays every client write until another member leads. */
import { test } from 'node:test';
import { startWriter } from './support/acknowledged-writer.ts';
import { startCluster } from './support/cluster-fixture.ts';
import { assertInvariants } from './support/cluster-invariants.ts';
import { moveLeaderTo } from './support/move-leader.ts';
import { delaySyncs, NO_SLOW_SYNCS } from './support/slow-syncs.ts';
import { waitUntilHealthy } from './support/wait-until-healthy.ts';

test('a leader with a slow disk transfers leadership to a voter with a faster disk, and remains a voter', {
  skip: NO_SLOW_SYNCS,
}, async (t) => {
  const scenario = await startCluster(t, { size: 3 });
  await waitUntilHealthy(scenario, 3);
  await moveLeaderTo(scenario, 1);
  const writer = startWriter(scenario);
  delaySyncs(t, scenario.local().killContainer(1, 'etcd', 'SIGCONT'), 150);
  await scenario.journal.waitForLine(1, { decision: 'hand-over', reason: 'DiskSlow' });
  await scenario.journal.waitForLine(1, { decision: 'settled', reason: 'DiskSlow' });
  await writer.waitForWrites(100);
  await assertInvariants(scenario, { voters: 3, writers: [writer], calls: { add: 2, promote: 2 } });
});
