import assert from 'node:assert/strict';
import { type TestContext, test } from 'node:test';
import { type FinalCheck, runFinalCheck } from '../../../src/playground/demo/final-data-integrity-check.ts';
import { DEMO_KEYS } from '../../../src/playground/demo/write-ledger.ts';
import {
  aDemoCluster,
  aHappyWriter,
  aServingWatch,
  ledBy,
  votersListed,
} from '../../support/demo-cluster-fixture.ts';

/** Runs the check after five writes, of which a restore discarded the last two. The cluster contains `stored`. */
function checkOf(t: TestContext, stored: readonly number[]): Promise<FinalCheck> {
  const watch = aServingWatch(1);
  const { writer, ledger } = aHappyWriter(watch);
  for (let number = 1; number <= 5; number++) {
    ledger.recordAcknowledged(number, 'c1', number);
  }
  ledger.discarded.recordRestored(4n, 3, 5);
  const entries = stored.map((number) => ({ key: DEMO_KEYS.keyOf(number), value: DEMO_KEYS.textOf(number) }));
  const hash = { hash: 1, revision: 9n, compactRevision: 0n };
  return runFinalCheck(
    {
      cluster: aDemoCluster(1),
      watch,
      writer,
      ledger,
      members: votersListed(() => 1),
      maintenance: { ...ledBy(() => 0), hashKv: async () => ({ kind: 'answered', value: hash }) },
      api: {
        put: () => Promise.reject(new Error('unexpected write')),
        readPage: async () => ({ kind: 'answered', page: { entries, hasMore: false, revision: 9n } }),
      },
      // The writer is not running, so skip the wait for a healthy cluster, which needs a new write.
      hasFailed: true,
    },
    1,
    t.signal,
  );
}

test('writes that were discarded on purpose do not count as lost', async (t) => {
  const { lost, givenUp, problems } = await checkOf(t, [1, 2, 3]);
  assert.deepEqual([lost, givenUp, problems], [0, 2, []]);
});

test('reports lost writes, and discarded writes that still exist', async (t) => {
  const { lost, problems } = await checkOf(t, [1, 2, 5]);
  assert.equal(lost, 1);
  assert.equal(problems.length, 2);
  assert.match(problems[0] ?? '', /^1 of 3 .*lost/);
  assert.match(problems[1] ?? '', /^1 of \D*2 .*still be read/);
});
