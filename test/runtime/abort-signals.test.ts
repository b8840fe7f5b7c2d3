import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { pause, signalWithTimeout, unlessAborted } from '../../src/runtime/abort-signals.ts';

const VERY_LONG_MS = 1_000_000;

describe('a signal with a timeout', () => {
  it('aborts with its parent signal', () => {
    const stop = new AbortController();
    const bounded = signalWithTimeout(stop.signal, VERY_LONG_MS);
    assert.equal(bounded.aborted, false);
    stop.abort();
    assert.equal(bounded.aborted, true);
  });

  it('aborts when the timeout expires', async (t) => {
    await pause(VERY_LONG_MS, signalWithTimeout(t.signal, 1));
  });
});

describe('a pause', () => {
  it('resolves after its delay, or early if the signal aborts, and never rejects', async (t) => {
    await pause(1, t.signal);
    await pause(VERY_LONG_MS, AbortSignal.abort(new Error('ignored')));
  });
});

describe('unlessAborted', () => {
  it('settles like its promise, until the signal aborts', async () => {
    const stop = new AbortController();
    assert.equal(await unlessAborted(Promise.resolve(1), stop.signal), 1);
    const waiting = unlessAborted(Promise.withResolvers().promise, stop.signal);
    stop.abort(new Error('stopped'));
    await assert.rejects(waiting, /stopped/);
  });

  it('rejects with the reason of an aborted signal, even if the promise has settled', async () => {
    const aborted = AbortSignal.abort(new Error('stopped'));
    await assert.rejects(unlessAborted(Promise.resolve(1), aborted), /stopped/);
    await assert.rejects(unlessAborted(Promise.reject(new Error('failed')), aborted), /stopped/);
  });
});
