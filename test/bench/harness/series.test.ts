import assert from 'node:assert/strict';
import { test } from 'node:test';
import { samplesOf } from '../../../bench/harness/sample.ts';
import { createSeries, runRounds, runSeries, type Side, side } from '../../../bench/harness/series.ts';

const TIMEOUT_MS = 10_000;

function setUp(runs: number, signal: AbortSignal) {
  const calls: string[] = [];
  const lines: string[] = [];
  const failures: string[] = [];
  const log = (line: string): void => void lines.push(line);
  const reportFailure = (problem: string): void => void failures.push(problem);
  /** Returns a side whose result is its position among all calls, starting at 1. */
  const counting = (label: string): Side<number> => side(label, TIMEOUT_MS, async () => calls.push(label));
  return { calls, lines, failures, counting, context: { runs, signal, log, reportFailure } };
}

test('runs the sides in turn, and logs one line per run', async (t) => {
  const { context, counting, lines } = setUp(2, t.signal);
  const sides = { product: counting('a'), floor: counting('b') };
  const samples = await runSeries(context, { name: 'form', sides, format: (value) => `${value} s` });
  assert.deepEqual(samples, { product: samplesOf([1, 3]), floor: samplesOf([2, 4]) });
  assert.deepEqual(lines, ['form 1/2: a 1 s, b 2 s', 'form 2/2: a 3 s, b 4 s']);
});

test('can reverse the order of the sides in every second run', async (t) => {
  const { context, counting } = setUp(3, t.signal);
  const sides = { floor: counting('b'), product: counting('a') };
  const samples = await runSeries(context, { name: 'form', sides, swapsOrder: true });
  assert.deepEqual(samples, { floor: samplesOf([1, 4, 5]), product: samplesOf([2, 3, 6]) });
});

test('interleaves several series, and prepares each run before its first side', async (t) => {
  const { context, counting, calls } = setUp(2, t.signal);
  const prepare = async (): Promise<number> => calls.push('prepare');
  await runRounds(context, [
    createSeries({ name: 'up', prepare, sides: { a: counting('a'), b: counting('b') } }),
    createSeries({ name: 'down', sides: { c: counting('c') } }),
  ]);
  assert.deepEqual(calls, ['prepare', 'a', 'b', 'c', 'prepare', 'a', 'b', 'c']);
});

test('records and reports a failed run, and continues', async (t) => {
  const { context, counting, failures, lines } = setUp(1, t.signal);
  const failing = side<number>('a', TIMEOUT_MS, () => Promise.reject(new Error('no leader')));
  const samples = await runSeries(context, { name: 'form', sides: { failing, floor: counting('b') } });
  assert.deepEqual(samples, { failing: [{ kind: 'failed', why: 'no leader' }], floor: samplesOf([1]) });
  assert.deepEqual(failures, ['form, a: no leader']);
  assert.match(lines[0] ?? '', /a FAILED \(no leader\)/);
});

test('starts no further side after an abort', async () => {
  const stop = new AbortController();
  const { context, counting, calls } = setUp(2, stop.signal);
  const aborting = side('a', TIMEOUT_MS, async () => {
    stop.abort(new Error('interrupted'));
    return 0;
  });
  await assert.rejects(
    runSeries(context, { name: 'form', sides: { aborting, b: counting('b') } }),
    /interrupted/,
  );
  assert.deepEqual(calls, []);
});
