import assert from 'node:assert/strict';
import { type TestContext, test } from 'node:test';
import { ContinuousWriteClient } from '../../../src/playground/demo/continuous-write-client.ts';
import type { KeyValueApi, PutAnswer } from '../../../src/playground/demo/etcd3-key-value-api.ts';
import { WriteLedger } from '../../../src/playground/demo/write-ledger.ts';
import { id } from '../../support/member-view-fixture.ts';

const ACKNOWLEDGED: PutAnswer = { kind: 'acknowledged', clusterId: id('c1') };
const UNKNOWN: PutAnswer = { kind: 'unknown', why: 'no answer' };

type Put = { readonly clientUrl: string; readonly key: string };

/** Starts a writer whose puts get their response from `answer`. The writer stops when the test ends. */
function aWriter(
  t: TestContext,
  endpoints: () => readonly string[],
  answer: (put: Put, index: number) => PutAnswer | Promise<PutAnswer>,
): {
  readonly writer: ContinuousWriteClient;
  readonly ledger: WriteLedger;
  readonly puts: readonly Put[];
  readonly gaps: readonly number[];
  readonly told: readonly string[];
} {
  const puts: Put[] = [];
  const gaps: number[] = [];
  const reported: string[] = [];
  const api: KeyValueApi = {
    put: async (clientUrl, key) => {
      const put = { clientUrl, key };
      return answer(put, puts.push(put) - 1);
    },
    readPage: () => Promise.reject(new Error('unexpected read')),
  };
  const ledger = new WriteLedger(performance.now());
  const writer = new ContinuousWriteClient({
    api,
    ledger,
    endpoints,
    nowMs: () => performance.now(),
    onGap: (gapMs) => gaps.push(gapMs),
    onUnanswered: (endpoint, why) => reported.push(`${endpoint}: ${why}`),
  });
  const stop = new AbortController();
  const running = writer.run(stop.signal);
  t.after(async () => {
    stop.abort();
    await running;
  });
  return { writer, ledger, puts, gaps, told: reported };
}

test('writes nothing until it is resumed, and stays with a member that responds', async (t) => {
  const { writer, puts } = aWriter(
    t,
    () => ['a', 'b'],
    () => ACKNOWLEDGED,
  );
  assert.equal(puts.length, 0);
  writer.resume();
  await writer.waitForNewAcknowledgment(t.signal);
  await writer.waitForNewAcknowledgment(t.signal);
  assert.deepEqual(new Set(puts.map((put) => put.clientUrl)), new Set(['a']));
});

test('fails over after a put without a response, and never reuses a key', async (t) => {
  const {
    writer,
    ledger,
    puts,
    told: reported,
  } = aWriter(
    t,
    () => ['a', 'b', 'c'],
    ({ clientUrl }) => (clientUrl === 'c' ? ACKNOWLEDGED : UNKNOWN),
  );
  writer.resume();
  await writer.waitForNewAcknowledgment(t.signal);
  assert.deepEqual(
    puts.slice(0, 3).map((put) => put.clientUrl),
    ['a', 'b', 'c'],
  );
  assert.equal(new Set(puts.map((put) => put.key)).size, puts.length);
  assert.equal(ledger.totals(performance.now()).unanswered, 2);
  assert.deepEqual(reported, ['a: no answer', 'b: no answer']);
  assert.equal(ledger.acknowledged.has(1), false);
  assert.equal(ledger.acknowledged.has(3), true);
});

test('leaves a member that is no longer an endpoint, without waiting for a failure', async (t) => {
  let endpoints = ['a', 'b'];
  const { writer, puts, ledger } = aWriter(
    t,
    () => endpoints,
    () => ACKNOWLEDGED,
  );
  writer.resume();
  await writer.waitForNewAcknowledgment(t.signal);
  endpoints = ['b'];
  const before = puts.length;
  await writer.waitForNewAcknowledgment(t.signal);
  assert.ok(puts.slice(before + 1).every((put) => put.clientUrl === 'b'));
  assert.equal(ledger.totals(performance.now()).unanswered, 0);
});

test('waits for members if there are none', async (t) => {
  let endpoints: readonly string[] = [];
  const { writer, puts } = aWriter(
    t,
    () => {
      const now = endpoints;
      endpoints = ['a'];
      return now;
    },
    () => ACKNOWLEDGED,
  );
  writer.resume();
  await writer.waitForNewAcknowledgment(t.signal);
  assert.equal(puts[0]?.clientUrl, 'a');
});

test('accepts only a put that started later as a new acknowledgment', async (t) => {
  const first = Promise.withResolvers<PutAnswer>();
  const begun = Promise.withResolvers<void>();
  const { writer, puts } = aWriter(
    t,
    () => ['a'],
    (_, index) => {
      begun.resolve();
      return index === 0 ? first.promise : ACKNOWLEDGED;
    },
  );
  writer.resume();
  await begun.promise;
  const acknowledged = writer.waitForNewAcknowledgment(t.signal);
  first.resolve(ACKNOWLEDGED);
  await acknowledged;
  assert.ok(puts.length >= 2);
});

test('a wait for an acknowledgment can be aborted', async (t) => {
  const { writer } = aWriter(
    t,
    () => [],
    () => ACKNOWLEDGED,
  );
  await assert.rejects(
    writer.waitForNewAcknowledgment(AbortSignal.abort(new Error('aborted by the test'))),
    /aborted by the test/,
  );
});

test('finishes the put in flight and then stops when it is paused', async (t) => {
  const answer = Promise.withResolvers<PutAnswer>();
  const begun = Promise.withResolvers<void>();
  const { writer, puts, ledger } = aWriter(
    t,
    () => ['a'],
    () => {
      begun.resolve();
      return answer.promise;
    },
  );
  writer.resume();
  await begun.promise;
  writer.pause();
  answer.resolve(ACKNOWLEDGED);
  await writer.idle();
  assert.equal(puts.length, 1);
  assert.equal(ledger.acknowledged.total, 1);
  assert.equal(ledger.totals(performance.now() + 1_000).openGapMs, 0);
});
