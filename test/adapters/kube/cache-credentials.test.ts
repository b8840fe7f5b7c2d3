import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import type { ApiCredentials, Credentials } from '../../../src/adapters/kube/api-credentials.ts';
import { cacheCredentials } from '../../../src/adapters/kube/kube-config-credentials.ts';
import { aManualClock, type ManualClock } from '../../support/manual-clock.ts';

type Reader = {
  readonly read: ApiCredentials['read'];
  readonly clock: ManualClock;
  /** The calls to the injected functions. The returned credentials contain the number of calls to each. */
  readonly calls: string[];
  /** Overrides the result of the next credential read. */
  readonly next: { readCredentials: Promise<Credentials> | undefined };
};

function aReader(): Reader {
  const clock = aManualClock();
  const calls: string[] = [];
  const next: Reader['next'] = { readCredentials: undefined };
  const count = (what: string): number => calls.filter((each) => each === what).length;
  const read = cacheCredentials<number>({
    nowMs: () => clock.nowMs(),
    load: () => {
      calls.push('load');
      return count('load');
    },
    readCredentials: async (config) => {
      calls.push('read');
      return (
        next.readCredentials ?? { headers: { load: String(config), read: String(count('read')) }, tls: {} }
      );
    },
  });
  return { read, clock, calls, next };
}

describe('rememberCredentials', () => {
  it('shares one read among concurrent callers, and reads again after the cache expires', async (t) => {
    const { read, clock, calls } = aReader();
    const all = await Promise.all([read('nothing', t.signal), read('nothing', t.signal)]);
    assert.deepEqual(all[0], all[1]);
    assert.deepEqual(calls, ['load', 'read']);
    clock.advance(11_000);
    assert.deepEqual((await read('nothing', t.signal)).headers, { load: '1', read: '2' });
  });

  it('reloads the configuration after a 401, but only once for concurrent callers', async (t) => {
    const { read, clock, calls } = aReader();
    await read('nothing', t.signal);
    clock.advance(5_000);
    const renewed = await Promise.all([read('refusal', t.signal), read('refusal', t.signal)]);
    assert.deepEqual(
      renewed.map(({ headers }) => headers['load']),
      ['2', '2'],
    );
    assert.deepEqual(calls, ['load', 'read', 'load', 'read']);
  });

  it('reads again after a failure', async (t) => {
    const { read, next } = aReader();
    next.readCredentials = Promise.reject(new Error('the plugin failed'));
    await assert.rejects(read('nothing', t.signal), /the plugin failed/);
    next.readCredentials = undefined;
    assert.equal((await read('nothing', t.signal)).headers['read'], '2');
  });

  it('lets a caller abort while a plugin hangs, and runs the plugin again after a minute', async (t) => {
    const { read, clock, next, calls } = aReader();
    next.readCredentials = new Promise(() => {});
    const stop = new AbortController();
    const pending = read('nothing', stop.signal);
    stop.abort(new Error('enough'));
    await assert.rejects(pending, /enough/);
    await assert.rejects(read('nothing', stop.signal), /enough/);
    assert.deepEqual(calls, ['load', 'read']);
    next.readCredentials = undefined;
    clock.advance(61_000);
    assert.equal((await read('nothing', t.signal)).headers['read'], '2');
  });
});
