/** F15: a volume is rolled back to an old copy after its member's applied index was recorded. */
import assert from 'node:assert/strict';
import { cpSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { APPLIED_KEY, formatAppliedIndexRecord } from '../../src/model/applied-index-record.ts';
import { pathsOf } from '../../src/playground/local/cluster-paths-and-addresses.ts';
import { TRIED_ETCD_VERSIONS } from '../support/tried-etcd-versions.ts';
import { startWriter } from './support/acknowledged-writer.ts';
import { type Scenario, startCluster, temporaryFolder } from './support/cluster-fixture.ts';
import { assertInvariants } from './support/cluster-invariants.ts';
import { readFormation, writeFormation } from './support/edit-formation.ts';
import { freezeAtStart, suspendMember, whileDown } from './support/suspend-member.ts';
import { quarantined } from './support/volumes.ts';
import { waitUntilHealthy } from './support/wait-until-healthy.ts';

/** An agent's applied index is up to one second old, and a change does not end a long poll, so the test polls. */
const POLL_MS = 250;

for (const version of TRIED_ETCD_VERSIONS) {
  test(`F15: a rolled-back volume and a lagging member never form a quorum (${version})`, async (t) => {
    const scenario = await startCluster(t, { size: 3, version });
    const { journal } = scenario;
    const data = pathsOf(scenario.folder).dataOf(1);
    await waitUntilHealthy(scenario, 3);
    const copy = join(temporaryFolder(t), 'copy');
    await whileDown(scenario, 1, () => cpSync(data, copy, { recursive: true }));
    await waitUntilHealthy(scenario, 3);
    suspendMember(scenario, 2);
    const writer = startWriter(scenario);
    await writer.waitForWrites(50);
    await writer.stop();
    await recordAppliedIndex(scenario, 50, t.signal);
    scenario.kill(2, 'agent');
    await scenario.stop();
    rmSync(data, { recursive: true });
    cpSync(copy, data, { recursive: true });
    const [fromEvent, fromLine] = [journal.events.length, journal.lines.length];
    await scenario.start();
    const zero = await freezeAtStart(scenario, 0, fromEvent);
    await journal.waitForLine(1, { decision: 'wait', reason: 'QuorumLost' }, fromLine);
    await journal.waitForLine(2, { reason: 'QuorumLost' }, fromLine);
    zero.resume();
    await assertInvariants(scenario, {
      voters: 3,
      writers: [writer],
      calls: { add: 3, promote: 3, remove: 1 },
    });
    assert.deepEqual(journal.findLines(1, { decision: 'resume' }, fromLine), []);
    assert.match(quarantined(scenario, 1).join(' '), /^\S+-DataRolledBack$/);
  });
}

/** Records the applied index of member 1, as the operator does, once its agent reports more than `entries`. */
async function recordAppliedIndex(scenario: Scenario, entries: number, signal: AbortSignal): Promise<void> {
  const report = await scenario.local().agentStatus(1, signal);
  assert.ok(report.kind === 'answers' && report.status.data !== null);
  const { data, etcd } = report.status;
  if (Number(etcd.raftAppliedIndex) <= entries) {
    await scenario.journal.next(POLL_MS, signal);
    return recordAppliedIndex(scenario, entries, signal);
  }
  const indexes = { [data.memberId]: etcd.raftAppliedIndex };
  await writeFormation(scenario, await readFormation(scenario), {
    [APPLIED_KEY]: formatAppliedIndexRecord({ clusterId: data.clusterId, notedAt: '', indexes }),
  });
}
