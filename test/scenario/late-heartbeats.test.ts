/** A leader that is starved of CPU transfers leadership before the followers start an election. */
import { test } from 'node:test';
import { TIMEOUTS_MS } from '../../src/agent/decide/timeouts.ts';
import { pause } from '../../src/runtime/abort-signals.ts';
import { startWriter } from './support/acknowledged-writer.ts';
import { startCluster } from './support/cluster-fixture.ts';
import { assertInvariants } from './support/cluster-invariants.ts';
import { moveLeaderTo } from './support/move-leader.ts';
import { waitUntilHealthy } from './support/wait-until-healthy.ts';

/** etcd counts a heartbeat as late after 200 ms, and followers start an election after 1 s. */
const STOPPED_MS = 300;
const RUNNING_MS = 200;

test('a leader whose heartbeats are late transfers leadership and remains a voter', {
  skip:
    process.env['QUORATE_SOAK'] === '1' ? false : 'the member must first lead for ten minutes; run make soak',
  timeout: 2 * TIMEOUTS_MS.leadership,
}, async (t) => {
  const scenario = await startCluster(t, { size: 3 });
  await waitUntilHealthy(scenario, 3);
  await moveLeaderTo(scenario, 1);
  await pause(TIMEOUTS_MS.leadership, t.signal);
  const writer = startWriter(scenario);
  const stopStarving = new AbortController();
  const starving = starve(scenario.local().killContainer(1, 'etcd', 'SIGCONT'), stopStarving.signal);
  const sinceMs = performance.now();
  try {
    await Promise.all([
      scenario.journal.waitForLine(1, { decision: 'hand-over', reason: 'HeartbeatsLate' }),
      scenario.journal.waitForLine(undefined, { decision: 'compare-hashes' }),
    ]);
    t.diagnostic(`another voter leads after ${Math.round((performance.now() - sinceMs) / 1_000)} s`);
    await writer.waitForWrites(100);
  } finally {
    stopStarving.abort();
    await starving;
  }
  await assertInvariants(scenario, { voters: 3, writers: [writer], calls: { add: 2, promote: 2 } });
});

/** Stops and continues a process repeatedly, which imitates an overloaded node. */
async function starve(pid: number, signal: AbortSignal): Promise<void> {
  while (!signal.aborted) {
    process.kill(pid, 'SIGSTOP');
    await pause(STOPPED_MS, signal);
    process.kill(pid, 'SIGCONT');
    await pause(RUNNING_MS, signal);
  }
}
