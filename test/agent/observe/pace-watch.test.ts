import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import type { EtcdPace } from '../../../src/adapters/etcd/etcd-pace.ts';
import { PaceWatch } from '../../../src/agent/observe/pace-watch.ts';
import { aManualClock } from '../../support/a-clock.ts';
import { aMemberView, running } from '../../support/a-member-view.ts';

const RUNNING = aMemberView({ etcd: running() });

/** Of an etcd that was started lately. */
type Said = { readonly count: number; readonly seconds: number; readonly late?: number };

/** A watch, and what etcd says at each of its next looks, 10 s apart. */
function anEtcd() {
  const clock = aManualClock();
  let said: EtcdPace | undefined;
  let reads = 0;
  const read = async (): Promise<EtcdPace | undefined> => {
    reads += 1;
    return said;
  };
  const watch = new PaceWatch({ clock, etcdPace: { read } });
  const see = async (next: Said | undefined, view = RUNNING, thenMs = 10_000) => {
    said =
      next === undefined
        ? undefined
        : { syncs: next.count, syncSeconds: next.seconds, lateHeartbeats: next.late ?? 0 };
    const seen = await watch.look(view, new AbortController().signal);
    clock.advance(thenMs);
    return seen;
  };
  const look = async (...said: Parameters<typeof see>) => (await see(...said)).diskPace;
  return { see, look, reads: () => reads };
}

describe('the pace of the disk', () => {
  it('is known after two measured spans, and is that of the last two', async () => {
    const { look } = anEtcd();
    assert.equal(await look({ count: 100, seconds: 1 }), undefined);
    assert.equal(await look({ count: 110, seconds: 3 }), undefined);
    assert.deepEqual(await look({ count: 120, seconds: 4 }), { quickerMs: 100, slowerMs: 200 });
    assert.deepEqual(await look({ count: 130, seconds: 4.5 }), { quickerMs: 50, slowerMs: 100 });
  });

  it('is read once in such a span, however often the agent looks', async () => {
    const { look, reads } = anEtcd();
    await look({ count: 100, seconds: 1 }, RUNNING, 9_999);
    await look({ count: 110, seconds: 1 }, RUNNING, 1);
    assert.equal(reads(), 1);
    await look({ count: 120, seconds: 1 });
    assert.equal(reads(), 2);
  });

  it('is not known where little is written, where etcd is silent, and after it started anew', async () => {
    const { look } = anEtcd();
    await look({ count: 100, seconds: 1 });
    await look({ count: 110, seconds: 2 });
    assert.equal(await look({ count: 114, seconds: 9 }), undefined);
    await look({ count: 130, seconds: 9 });
    assert.equal(await look(undefined), undefined);
    await look({ count: 150, seconds: 9 });
    await look({ count: 160, seconds: 9 });
    assert.equal(await look({ count: 9, seconds: 1 }), undefined);
    await look({ count: 20, seconds: 2 });
    assert.equal(await look({ count: 30, seconds: 3 }, aMemberView()), undefined);
  });
});

it('late heartbeats count where both of the last two spans had them', async () => {
  const { see } = anEtcd();
  await see({ count: 100, seconds: 1, late: 7 });
  assert.equal((await see({ count: 100, seconds: 1, late: 37 })).lateHeartbeats, undefined);
  assert.equal((await see({ count: 100, seconds: 1, late: 57 })).lateHeartbeats, 20);
  assert.equal((await see({ count: 100, seconds: 1, late: 57 })).lateHeartbeats, 0);
});

it('an etcd that is too sick to answer every time is measured by the times that it does', async () => {
  const { see } = anEtcd();
  await see({ count: 100, seconds: 1, late: 0 });
  assert.deepEqual(await see(undefined, RUNNING, 1_000), {});
  await see({ count: 100, seconds: 1, late: 30 });
  assert.deepEqual(await see(undefined, aMemberView({ etcd: { kind: 'unresponsive' } }), 1_000), {});
  assert.equal((await see({ count: 100, seconds: 1, late: 70 })).lateHeartbeats, 30);
});
