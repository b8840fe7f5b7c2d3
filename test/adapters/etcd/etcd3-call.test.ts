import assert from 'node:assert/strict';
import { once } from 'node:events';
import { describe, it } from 'node:test';
import { callOnce } from '../../../src/adapters/etcd/etcd3-call.ts';

const never = new Promise<string>(() => {});

describe('callOnce', () => {
  it('makes one call with a deadline, and returns its result', async (t) => {
    const deadlines: unknown[] = [];
    const answered = await callOnce(
      async ({ deadline }) => {
        deadlines.push(deadline);
        return 'answer';
      },
      1_000,
      t.signal,
    );
    assert.deepEqual(answered, { ok: true, value: 'answer' });
    assert.equal(deadlines.length, 1);
    assert.equal(typeof deadlines[0], 'number');
  });

  it('does not retry a failed call, and keeps etcd’s error message', async (t) => {
    let calls = 0;
    const failed = await callOnce(
      () => {
        calls += 1;
        return Promise.reject(new Error('etcdserver: request timed out'));
      },
      1_000,
      t.signal,
    );
    assert.deepEqual([failed, calls], [{ ok: false, text: 'etcdserver: request timed out' }, 1]);
  });

  it('makes no call if the signal is already aborted', async () => {
    const call = (): Promise<string> => assert.fail('the call was made');
    const result = await callOnce(call, 1_000, AbortSignal.abort());
    assert.ok(!result.ok);
    assert.match(result.text, /aborted before/);
  });

  it('aborts the work that precedes the call at the deadline', async (t) => {
    const late = await callOnce(
      async (_options, signal) => {
        await once(signal, 'abort');
        throw signal.reason;
      },
      1,
      t.signal,
    );
    assert.ok(!late.ok);
    assert.match(late.text, /no answer in time/);
  });

  it('stops waiting when the signal aborts', async () => {
    const controller = new AbortController();
    const pending = callOnce(() => never, 1_000, controller.signal);
    controller.abort();
    const result = await pending;
    assert.ok(!result.ok);
    assert.match(result.text, /aborted while waiting/);
  });
});
