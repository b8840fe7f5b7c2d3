import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { Waker } from '../../src/agent/waker.ts';
import { systemClock } from '../../src/runtime/clock.ts';

/** Never elapses: every test either wakes or aborts. */
const LONG_PAUSE_MS = 1_000_000;

describe('a waker', () => {
  it('ends the current pause', async (t) => {
    const waker = new Waker(systemClock);
    const asleep = waker.sleep(LONG_PAUSE_MS, t.signal);
    waker.wake();
    await asleep;
  });

  it('ends the next pause if it was woken while the loop was busy', async (t) => {
    const waker = new Waker(systemClock);
    waker.wake();
    waker.wake();
    await waker.sleep(LONG_PAUSE_MS, t.signal);
  });

  it('ends only one pause for each wake', async (t) => {
    const waker = new Waker(systemClock);
    waker.wake();
    await waker.sleep(LONG_PAUSE_MS, t.signal);
    let isOver = false;
    const asleep = waker.sleep(LONG_PAUSE_MS, t.signal).then(() => {
      isOver = true;
    });
    await Promise.resolve();
    assert.equal(isOver, false);
    waker.wake();
    await asleep;
  });

  it('ends a pause when its time has elapsed', async (t) => {
    await new Waker(systemClock).sleep(1, t.signal);
  });

  it('ends a pause if the signal aborts before or during it', async () => {
    const waker = new Waker(systemClock);
    await waker.sleep(LONG_PAUSE_MS, AbortSignal.abort());
    const stop = new AbortController();
    const asleep = waker.sleep(LONG_PAUSE_MS, stop.signal);
    stop.abort();
    await asleep;
  });
});
