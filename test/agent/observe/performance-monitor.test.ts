import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import type { EtcdPerformanceCounters } from '../../../src/adapters/etcd/read-performance-metrics.ts';
import { EtcdPerformanceMonitor } from '../../../src/agent/observe/performance-monitor.ts';
import { aManualClock } from '../../support/manual-clock.ts';
import { aMemberView, running } from '../../support/member-view-fixture.ts';

const RUNNING = aMemberView({ etcd: running() });

/** The counters of a recently started etcd. */
type Counters = { readonly count: number; readonly seconds: number; readonly late?: number };

/** Creates a monitor and a fake etcd. Each observation sets etcd's counters, and then advances the clock by 10 s. */
function anEtcd() {
  const clock = aManualClock();
  let counters: EtcdPerformanceCounters | undefined;
  let reads = 0;
  const read = async (): Promise<EtcdPerformanceCounters | undefined> => {
    reads += 1;
    return counters;
  };
  const monitor = new EtcdPerformanceMonitor({ clock, etcdPace: { read } });
  const observe = async (next: Counters | undefined, view = RUNNING, thenMs = 10_000) => {
    counters =
      next === undefined
        ? undefined
        : { syncs: next.count, syncSeconds: next.seconds, lateHeartbeats: next.late ?? 0 };
    const seen = await monitor.observe(view, new AbortController().signal);
    clock.advance(thenMs);
    return seen;
  };
  const observeLatency = async (...counters: Parameters<typeof observe>) =>
    (await observe(...counters)).diskPace;
  return { see: observe, look: observeLatency, reads: () => reads };
}

describe('the disk latency', () => {
  it('is known after two samples, and covers the last two', async () => {
    const { look: observeLatency } = anEtcd();
    assert.equal(await observeLatency({ count: 100, seconds: 1 }), undefined);
    assert.equal(await observeLatency({ count: 110, seconds: 3 }), undefined);
    assert.deepEqual(await observeLatency({ count: 120, seconds: 4 }), { quickerMs: 100, slowerMs: 200 });
    assert.deepEqual(await observeLatency({ count: 130, seconds: 4.5 }), { quickerMs: 50, slowerMs: 100 });
  });

  it('is read once per sample interval, however often the agent observes', async () => {
    const { look: observeLatency, reads } = anEtcd();
    await observeLatency({ count: 100, seconds: 1 }, RUNNING, 9_999);
    await observeLatency({ count: 110, seconds: 1 }, RUNNING, 1);
    assert.equal(reads(), 1);
    await observeLatency({ count: 120, seconds: 1 });
    assert.equal(reads(), 2);
  });

  it('is unknown with few writes, without a response from etcd, and after a restart', async () => {
    const { look: observeLatency } = anEtcd();
    await observeLatency({ count: 100, seconds: 1 });
    await observeLatency({ count: 110, seconds: 2 });
    assert.equal(await observeLatency({ count: 114, seconds: 9 }), undefined);
    await observeLatency({ count: 130, seconds: 9 });
    assert.equal(await observeLatency(undefined), undefined);
    await observeLatency({ count: 150, seconds: 9 });
    await observeLatency({ count: 160, seconds: 9 });
    assert.equal(await observeLatency({ count: 9, seconds: 1 }), undefined);
    await observeLatency({ count: 20, seconds: 2 });
    assert.equal(await observeLatency({ count: 30, seconds: 3 }, aMemberView()), undefined);
  });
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
  await observe({ count: 100, seconds: 1, late: 30 });
  assert.deepEqual(await observe(undefined, aMemberView({ etcd: { kind: 'unresponsive' } }), 1_000), {});
  assert.equal((await observe({ count: 100, seconds: 1, late: 70 })).lateHeartbeats, 30);
});
