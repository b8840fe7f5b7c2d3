import assert from 'node:assert/strict';
import { test } from 'node:test';
import {
  failureReasons,
  mapSamples,
  measuredValues,
  type Sample,
  sampleOnce,
} from '../../../bench/harness/sample.ts';

const TIMEOUT_MS = 10_000;

const SAMPLES: readonly Sample<number>[] = [
  { kind: 'measured', value: 1 },
  { kind: 'failed', why: 'no leader' },
  { kind: 'measured', value: 3 },
];

test('separates failed runs from successful runs', () => {
  assert.deepEqual(measuredValues(SAMPLES), [1, 3]);
  assert.deepEqual(failureReasons(SAMPLES), ['no leader']);
});

test('mapping leaves failed runs unchanged', () => {
  const texts = mapSamples(SAMPLES, String);
  assert.deepEqual(texts, [
    { kind: 'measured', value: '1' },
    { kind: 'failed', why: 'no leader' },
    { kind: 'measured', value: '3' },
  ]);
});

test('returns the measured value', async (t) => {
  assert.deepEqual(await sampleOnce(async () => 7, TIMEOUT_MS, t.signal), { kind: 'measured', value: 7 });
});

test('records an error as a failed run', async (t) => {
  const sample = await sampleOnce(() => Promise.reject(new Error('refused')), TIMEOUT_MS, t.signal);
  assert.deepEqual(sample, { kind: 'failed', why: 'refused' });
});

test('records a timeout as a failed run, with the limit and the error', async (t) => {
  const sample = await sampleOnce(
    async (signal) => {
      const aborted = Promise.withResolvers<void>();
      signal.addEventListener('abort', () => aborted.resolve());
      await aborted.promise;
      throw new Error('a learner is listed');
    },
    1,
    t.signal,
  );
  assert.match(failureReasons([sample]).join(), /\b0\.001 s: a learner is listed$/);
});

test('throws the abort reason instead of recording a failed run', async () => {
  const stopped = AbortSignal.abort(new Error('stopped'));
  await assert.rejects(
    sampleOnce(() => Promise.reject(new Error('anything')), TIMEOUT_MS, stopped),
    /stopped/,
  );
});
