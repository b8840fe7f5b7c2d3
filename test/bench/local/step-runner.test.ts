/** Tests `StepRunner` and `measureSteps` with fake clusters. */
import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import type { BenchStep } from '../../../bench/local/bench-step.ts';
import { openEtcdAccess } from '../../../bench/local/etcd-access.ts';
import { measureSteps } from '../../../bench/local/measure-steps.ts';
import { StepRunner } from '../../../bench/local/step-runner.ts';
import type { StepTime, TestCluster } from '../../../bench/local/test-cluster.ts';
import { startTraffic } from '../../../bench/local/traffic.ts';
import type { KeyValueApi } from '../../../src/playground/demo/etcd3-key-value-api.ts';
import { CLUSTER, NAMES } from '../../support/member-view-fixture.ts';

const UP: BenchStep = { kind: 'scale', name: '1→3', from: 1, to: 3, leader: null };
const DOWN: BenchStep = { kind: 'scale', name: '3→1', from: 3, to: 1, leader: null };

const KEYS: KeyValueApi = {
  put: () => Promise.resolve({ kind: 'acknowledged', clusterId: CLUSTER }),
  readPage: () => Promise.reject(new Error('unexpected read')),
};

const JOIN = {
  ordinal: 1,
  execMs: 5,
  startedMs: 100,
  firstDecisionMs: 200,
  registeredMs: null,
  admittedMs: null,
  caughtUpMs: null,
  promotedMs: null,
};

/** Returns a function that opens fake clusters, which record their calls in `journal`. */
function fakeOpener(
  journal: string[],
  performStep: (size: number) => Promise<StepTime> = () => Promise.resolve({ ms: 500, joins: [JOIN] }),
): (size: number) => Promise<TestCluster> {
  return async (formedSize) => {
    journal.push(`open ${formedSize}`);
    let size = formedSize;
    const traffic = startTraffic(KEYS, () => ['a']);
    const other = (): Promise<never> => Promise.reject(new Error('unexpected step'));
    return {
      names: NAMES,
      access: openEtcdAccess(),
      traffic,
      size: () => size,
      scale: (desired) => {
        journal.push(`scale ${desired}`);
        size = desired;
        return performStep(desired);
      },
      loseDisk: other,
      roll: other,
      untilQuiet: async () => void journal.push('quiet'),
      close: async () => {
        journal.push('close');
        await traffic.stop();
      },
    };
  };
}

describe('a step runner', () => {
  it('opens its cluster once, runs steps under traffic, and closes the cluster', async (t) => {
    const journal: string[] = [];
    const runner = new StepRunner(fakeOpener(journal), 0);
    for (const step of [UP, DOWN]) {
      await runner.prepare(step, t.signal);
      const sample = await runner.run(step, t.signal);
      assert.equal(sample.kind, 'measured');
      assert.equal(sample.kind === 'measured' && sample.value.afterAgentStartMs, 300);
    }
    await runner.close();
    assert.deepEqual(journal, ['open 1', 'scale 3', 'quiet', 'scale 1', 'quiet', 'close']);
  });

  it('after a failed step, opens a new cluster of the size that the next step needs', async (t) => {
    const journal: string[] = [];
    const performStep = (size: number): Promise<StepTime> =>
      size === 3 ? Promise.reject(new Error('no leader')) : Promise.resolve({ ms: 500, joins: [] });
    const runner = new StepRunner(fakeOpener(journal, performStep), 0);
    await runner.prepare(UP, t.signal);
    assert.deepEqual(await runner.run(UP, t.signal), { kind: 'failed', why: 'no leader' });
    await runner.prepare(DOWN, t.signal);
    assert.equal((await runner.run(DOWN, t.signal)).kind, 'measured');
    await runner.close();
    assert.deepEqual(journal, ['open 1', 'scale 3', 'close', 'open 3', 'scale 1', 'quiet', 'close']);
  });

  it('stops opening clusters after three failures, and reports the last error', async (t) => {
    let opened = 0;
    const runner = new StepRunner(() => {
      opened += 1;
      return Promise.reject(new Error('no etcd'));
    }, 0);
    const failures: string[] = [];
    for (let run = 0; run < 5; run++) {
      await runner.prepare(UP, t.signal);
      const sample = await runner.run(UP, t.signal);
      failures.push(sample.kind === 'failed' ? sample.why : 'measured');
    }
    assert.equal(opened, 3);
    assert.ok(
      failures.every((why) => /prepare.*: no etcd$/.test(why)),
      failures.join('; '),
    );
    assert.deepEqual(
      failures.map((why) => why.includes('3 failures')),
      [false, false, true, true, true],
    );
  });

  it('stops immediately when the signal is aborted', async () => {
    const stop = new AbortController();
    const journal: string[] = [];
    const runner = new StepRunner(fakeOpener(journal), 60_000);
    await runner.prepare(UP, stop.signal);
    const taking = runner.run(UP, stop.signal);
    stop.abort(new Error('stopped'));
    await assert.rejects(taking, /stopped/);
    await runner.close();
    assert.deepEqual(journal, ['open 1', 'close']);
  });
});

describe('measureSteps', () => {
  it('runs each step on both sides in turn, and closes both clusters', async (t) => {
    const journal: string[] = [];
    const logged: string[] = [];
    const product = new StepRunner(
      fakeOpener(journal, (size) => Promise.resolve({ ms: size * 1000, joins: [] })),
      0,
    );
    const bare = new StepRunner(
      fakeOpener(journal, () => Promise.reject(new Error('no leader'))),
      0,
    );
    const runners = { product, bare };
    const [up, down] = await measureSteps(runners, [UP, DOWN], {
      runs: 2,
      signal: t.signal,
      log: (line) => logged.push(line),
      reportFailure: () => undefined,
    });
    assert.equal(up?.product.length, 2);
    assert.equal(down?.floor.length, 2);
    assert.deepEqual(
      journal.filter((entry) => entry.startsWith('scale')),
      ['scale 3', 'scale 3', 'scale 1', 'scale 1', 'scale 3', 'scale 3', 'scale 1'],
    );
    assert.equal(journal.filter((entry) => entry === 'close').length, 4);
    assert.match(
      logged[0] ?? '',
      /^1→3 1\/2: quorate 3\.00 s \(gap \d+ ms\), bare etcd FAILED \(no leader\)$/,
    );
  });
});
