import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { runBatch, violationsIn } from './run-batch.ts';

describe('the simulated operator and agents', { concurrency: 2 }, () => {
  it('keep the invariants of restores for the fixed seeds', async (t) => {
    const results = await runBatch({ firstSeed: 1, runs: 40 });
    assert.deepEqual(violationsIn(results), []);
    const seen = new Set(results.flatMap((result) => result.seen));
    const expected = [
      'Fencing',
      'Preparing',
      'BackingUp',
      'Blocked',
      'Seeding',
      'Joining',
      'RollingBack',
      'Completed',
      'AlreadyRan',
    ];
    assert.deepEqual(
      expected.filter((each) => !seen.has(each)),
      [],
    );
    t.diagnostic(`${results.reduce((sum, { steps }) => sum + steps, 0)} steps`);
  });

  it("finish a restore although a terminating Pod overwrites its successor's report", async () => {
    assert.deepEqual(violationsIn(await runBatch({ firstSeed: 1063, runs: 1 })), []);
  });

  it('check the free disk space of members that have just resumed from hibernation', async () => {
    assert.deepEqual(violationsIn(await runBatch({ firstSeed: 1107, runs: 1 })), []);
  });

  it('wait for the download of a member that restarts', async () => {
    assert.deepEqual(violationsIn(await runBatch({ firstSeed: 1077, runs: 1 })), []);
  });

  it('repeat a run exactly', async () => {
    const batch = { firstSeed: 7, runs: 1 };
    assert.deepEqual(await runBatch(batch), await runBatch(batch));
  });

  it('disable the authentication that a restored backup brings with it', async () => {
    const focus = { start: 'running', hasTls: true, first: 'replace', actions: ['killOperator'] } as const;
    assert.deepEqual(violationsIn(await runBatch({ firstSeed: 1, runs: 2, focus })), []);
  });
});
