/**
 * Generates the life of a bucket that two sites share. The model knows which cluster the clients used. Every restore
 * must return the data of that cluster or be refused, and a request that has one meaning must not be refused.
 */

import assert from 'node:assert/strict';
import { test } from 'node:test';
import fc from '../support/fast-check.ts';
import { checkReplica, checkRestores, type Tally } from './bucket-life-checks.ts';
import { BucketLife, type Step } from './bucket-life-model.ts';

const RUNS = Number(process.env['QUORATE_CATALOG_RUNS'] ?? 150);

const choice = fc.nat(1_000);
const namespace = fc.constantFrom('team', 'team', 'standby');
const stepOf = (kind: Step['kind'], weight = 1) => ({
  weight,
  arbitrary: fc.record({ kind: fc.constant(kind), choice, namespace }),
});
const step = fc.oneof(
  stepOf('back-up', 8),
  stepOf('back-up-other', 3),
  stepOf('archive', 2),
  stepOf('restore', 2),
  stepOf('recover'),
  stepOf('copy'),
  stepOf('take-over', 3),
  stepOf('revoke'),
  stepOf('apply-again'),
  stepOf('re-create'),
  stepOf('rebuild'),
  stepOf('late-job', 2),
);

test('a restore returns the data that clients used or is refused, and is refused only if it is ambiguous', async () => {
  const tally: Tally = { restored: 0, required: 0, refused: 0 };
  await fc.assert(
    fc.asyncProperty(fc.array(step, { maxLength: 14, size: 'max' }), async (steps) => {
      const life = new BucketLife();
      for (const each of steps) {
        await life.apply(each);
        await checkRestores(life, each.choice, tally);
        await checkReplica(life, each.choice, tally);
      }
    }),
    { numRuns: RUNS },
  );
  assert.ok(
    Object.values(tally).every((count) => count > RUNS),
    JSON.stringify(tally),
  );
});
