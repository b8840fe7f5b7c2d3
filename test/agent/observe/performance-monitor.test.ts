import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import type { EtcdPerformanceCounters } from '../../../src/adapters/etcd/read-performance-metrics.ts';
import { EtcdPerformanceMonitor, WriteProbe } from '../../../src/agent/observe/performance-monitor.ts';
import type { Decision } from '../../../src/model/agent-decision.ts';
import type { MemberView } from '../../../src/model/agent-observed-state.ts';
import { aManualClock } from '../../support/manual-clock.ts';
import { aMemberView, dataVolume, memberId, running } from '../../support/member-view-fixture.ts';

const UNRESPONSIVE = aMemberView({ etcd: { kind: 'unresponsive' } });
const RUNNING = aMemberView({ etcd: running() });

/** The counters of a recently started etcd. */
type Counters = {
  readonly count: number;
  readonly seconds: number;
  readonly late?: number;
  readonly others?: Partial<EtcdPerformanceCounters>;
};

/** Creates a monitor and a fake etcd. Each observation sets etcd's counters, and then advances the clock by 10 s. */
function anEtcd(probeWrite = async (): Promise<string | undefined> => undefined) {
  const clock = aManualClock();
  let counters: EtcdPerformanceCounters | undefined;
  let reads = 0;
  const read = async (): Promise<EtcdPerformanceCounters | undefined> => {
    reads += 1;
    return counters;
  };
  const monitor = new EtcdPerformanceMonitor({ clock, etcdPace: { read }, volume: { probeWrite } });
  const observe = async (next: Counters | undefined, view = RUNNING, thenMs = 10_000) => {
    counters =
      next === undefined
        ? undefined
        : { syncs: next.count, syncSeconds: next.seconds, lateHeartbeats: next.late ?? 0, ...next.others };
    const seen = await monitor.observe(view, undefined, new AbortController().signal);
    clock.advance(thenMs);
    return seen;
  };
  const observeLatency = async (...counters: Parameters<typeof observe>) =>
    (await observe(...counters)).diskPace;
  return { see: observe, look: observeLatency, reads: () => reads };
}

describe('the disk latency', () => {
  it('is slow after two slow samples, and keeps the slowest sample for a minute', async () => {
    const { look } = anEtcd();
    assert.equal(await look({ count: 100, seconds: 1 }), undefined);
    assert.deepEqual(await look({ count: 110, seconds: 3 }), { quickerMs: 0, slowerMs: 200 });
    assert.deepEqual(await look({ count: 120, seconds: 4 }), { quickerMs: 100, slowerMs: 200 });
    assert.deepEqual(await look({ count: 130, seconds: 4.5 }, RUNNING, 60_000), {
      quickerMs: 50,
      slowerMs: 200,
    });
    assert.equal(await look({ count: 140, seconds: 5 }), undefined);
  });

  it('is known within seconds if it is severe and etcd does not respond', async () => {
    const { look } = anEtcd();
    await look({ count: 100, seconds: 1 }, UNRESPONSIVE, 1_200);
    await look({ count: 101, seconds: 2 }, UNRESPONSIVE, 1_200);
    assert.deepEqual(await look({ count: 102, seconds: 3 }, UNRESPONSIVE), {
      quickerMs: 1_000,
      slowerMs: 1_000,
    });
  });

  it('is read once per sample interval, however often the agent observes', async () => {
    const { look: observeLatency, reads } = anEtcd();
    await observeLatency({ count: 100, seconds: 1 }, RUNNING, 9_999);
    await observeLatency({ count: 110, seconds: 1 }, RUNNING, 1);
    assert.equal(reads(), 1);
    await observeLatency({ count: 120, seconds: 1 });
    assert.equal(reads(), 2);
  });

  it('is unknown with few writes, and after a restart', async () => {
    const { look } = anEtcd();
    await look({ count: 100, seconds: 1 });
    await look({ count: 102, seconds: 1.1 });
    assert.equal(await look({ count: 104, seconds: 1.2 }), undefined);
    await look({ count: 130, seconds: 9 });
    assert.equal(await look({ count: 9, seconds: 1 }), undefined);
    await look({ count: 20, seconds: 2 });
    assert.equal(await look({ count: 30, seconds: 3 }, aMemberView()), undefined);
  });
});

for (const [what, change, isStalled] of [
  ['no commit finishes', () => ({}), true],
  ['commits finish', (step: number) => ({ commits: step }), undefined],
  ['etcd is computing', (step: number) => ({ cpuSeconds: step }), undefined],
  ['etcd is defragmenting', () => ({ isInMaintenance: true }), undefined],
] as const) {
  it(`a blocked database is ${isStalled ? '' : 'not '}a stalled disk if ${what}`, async () => {
    const { see } = anEtcd();
    const idle = {
      commits: 0,
      commitSeconds: 0,
      committedIndex: 9,
      appliedIndex: 5,
      isInMaintenance: false,
      cpuSeconds: 0,
    };
    const seen = [];
    for (const step of [0, 1, 2]) {
      const others = { backend: { ...idle, ...change(step) } };
      seen.push((await see({ count: 1, seconds: 0, others }, UNRESPONSIVE, 1_200)).isDiskStalled);
    }
    assert.deepEqual(seen, [undefined, undefined, isStalled]);
  });
}

for (const [databaseBytes, isStalled] of [
  [1e6, true],
  [1e9, undefined],
] as const) {
  it(`CPU use ${isStalled ? 'does not explain' : 'explains'} a blocked database of ${databaseBytes} bytes`, async () => {
    const { see } = anEtcd();
    const view = { ...UNRESPONSIVE, volume: { ...dataVolume(), space: { databaseBytes } } } as MemberView;
    const stuck = {
      commits: 0,
      commitSeconds: 0,
      committedIndex: 9,
      appliedIndex: 5,
      isInMaintenance: false,
    };
    const seen = [];
    for (const cpuSeconds of [0, 1, 2]) {
      const others = { backend: { ...stuck, cpuSeconds } };
      seen.push((await see({ count: 1, seconds: 0, others }, view, 1_200)).isDiskStalled);
    }
    assert.deepEqual(seen, [undefined, undefined, isStalled]);
  });
}

it('a disk has the same latency whether its commits or its WAL syncs are measured', async () => {
  const { see } = anEtcd();
  const idle = { committedIndex: 9, appliedIndex: 9, isInMaintenance: false, cpuSeconds: 0 };
  const seen = [];
  for (const step of [0, 1, 2]) {
    const others = { backend: { ...idle, commits: step, commitSeconds: step * 1.5 } };
    seen.push(await see({ count: step, seconds: step * 0.75, others }, UNRESPONSIVE, 1_500));
  }
  assert.deepEqual(seen.at(-1)?.diskPace, { quickerMs: 750, slowerMs: 750 });
});

it("the agent's own write shows a hung or read-only volume, and is not repeated while it hangs", async (t) => {
  const write = Promise.withResolvers<string>();
  const probeWrite = t.mock.fn(() => write.promise);
  const { see } = anEtcd(probeWrite);
  await see(undefined, UNRESPONSIVE);
  assert.equal((await see(undefined, UNRESPONSIVE)).isDiskStalled, true);
  assert.equal(probeWrite.mock.callCount(), 1);

  write.resolve('EROFS');
  await write.promise;
  assert.deepEqual(await see(undefined, UNRESPONSIVE), { writeError: 'EROFS' });
});

it('a voter that has received a snapshot counts as copied', async () => {
  const { see } = anEtcd();
  assert.equal(
    (await see({ count: 1, seconds: 0, others: { receivedSnapshots: 1 } })).copiedAtIndex,
    undefined,
  );
  assert.ok((await see({ count: 1, seconds: 0, others: { receivedSnapshots: 2 } })).copiedAtIndex);
});

it('late heartbeats count only if both of the last two samples have them', async () => {
  const { see: observe } = anEtcd();
  await observe({ count: 100, seconds: 1, late: 7 });
  assert.equal((await observe({ count: 100, seconds: 1, late: 37 })).lateHeartbeats, undefined);
  assert.equal((await observe({ count: 100, seconds: 1, late: 57 })).lateHeartbeats, 20);
  assert.equal((await observe({ count: 100, seconds: 1, late: 57 })).lateHeartbeats, 0);
});

it('an etcd that responds only intermittently is measured from the responses that arrive', async () => {
  const { see: observe } = anEtcd();
  await observe({ count: 100, seconds: 1, late: 0 });
  assert.deepEqual(await observe(undefined, RUNNING, 1_000), {});
  await observe({ count: 100, seconds: 1, late: 33 });
  assert.deepEqual(await observe(undefined, aMemberView({ etcd: { kind: 'unresponsive' } }), 1_000), {});
  assert.equal((await observe({ count: 100, seconds: 1, late: 70 })).lateHeartbeats, 30);
});

const SETTLED: Decision = { kind: 'settled', stage: 'serving', reason: 'Serving', message: 'Serving.' };
const BUSY: Decision = { kind: 'wait', stage: 'serving', reason: 'AwaitingLearner', message: 'Waiting.' };
const WITH_ONE_DOWN: Decision = { ...BUSY, reason: 'MemberUnhealthy' };
const LEADER = aMemberView({ etcd: running({ leaderId: memberId(0), memberId: memberId(0) }) });
const FOLLOWER = aMemberView({ etcd: running({ leaderId: memberId(1), memberId: memberId(0) }) });
const MINUTE_MS = 60_000;

function aProbe(isAnswered = true) {
  const clock = aManualClock();
  const written: (number | undefined)[] = [];
  const flushChanges = async (): Promise<boolean> => {
    clock.advance(4);
    return isAnswered;
  };
  const onWritten = (durationMs: number | undefined): void => void written.push(durationMs);
  const probe = new WriteProbe({ members: { flushChanges }, clock, clientUrl: 'http://m0:2379', onWritten });
  return { probe, clock, written };
}

describe('the write probe', () => {
  it('writes once a minute on the leader of a settled cluster', async (t) => {
    const { probe, clock, written } = aProbe();
    for (let second = 0; second <= 150; second += 1) {
      await probe.onDecision(LEADER, SETTLED, t.signal);
      clock.advance(1_000);
    }
    assert.deepEqual(written, [4, 4]);
  });

  it('continues while a member is down', async (t) => {
    const { probe, clock, written } = aProbe();
    for (const decision of [SETTLED, WITH_ONE_DOWN, WITH_ONE_DOWN, SETTLED]) {
      await probe.onDecision(LEADER, decision, t.signal);
      clock.advance(MINUTE_MS);
    }
    assert.deepEqual(written, [4, 4, 4]);
  });

  it('does not write on a follower or during a change', async (t) => {
    const { probe, clock, written } = aProbe();
    for (const [view, decision] of [
      [FOLLOWER, SETTLED],
      [LEADER, BUSY],
      [LEADER, SETTLED],
    ] as const) {
      await probe.onDecision(view, decision, t.signal);
      clock.advance(2 * MINUTE_MS);
    }
    assert.deepEqual(written, []);
  });

  it('reports an unanswered write, but nothing after the agent shuts down', async (t) => {
    const { probe, clock, written } = aProbe(false);
    await probe.onDecision(LEADER, SETTLED, t.signal);
    clock.advance(MINUTE_MS);
    await probe.onDecision(LEADER, SETTLED, t.signal);
    assert.deepEqual(written, [undefined]);
    clock.advance(MINUTE_MS);
    await probe.onDecision(LEADER, SETTLED, AbortSignal.abort());
    assert.deepEqual(written, [undefined]);
  });
});
