import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { MIGRATION_STATES } from '../../../src/model/migration/migration-record.ts';
import { runBatch, violationsIn } from '../operator/run-batch.ts';

const RUNS = { agents: 30, operator: 16 };
/** Multiplies the number of runs, for the shard. */
const FACTOR = Number(process.env['SIM_MIGRATION_FACTOR'] ?? 1);
const timeout = FACTOR * 300_000;

describe('simulated migrations', { concurrency: 2 }, () => {
  for (const migration of ['agents', 'operator'] as const) {
    it(`keep their invariants and end, in the simulator of the ${migration}`, { timeout }, async (t) => {
      const results = await runBatch({ firstSeed: 1, runs: RUNS[migration] * FACTOR, migration });
      assert.deepEqual(violationsIn(results, `migration/replay.ts ${migration}`), []);
      const seen = new Set(results.flatMap((result) => result.seen));
      assert.deepEqual(
        [...MIGRATION_STATES, 'SourceDataLost'].filter((state) => state !== 'Checking' && !seen.has(state)),
        [],
      );
      t.diagnostic(`${results.reduce((sum, { steps }) => sum + steps, 0)} steps`);
    });
  }
});
