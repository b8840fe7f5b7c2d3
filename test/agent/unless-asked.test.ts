import assert from 'node:assert/strict';
import { it } from 'node:test';
import type { GateState } from '../../src/adapters/etcd/etcd-gate.ts';
import { unlessAsked } from '../../src/agent/unless-asked.ts';

const IDLE: GateState = { kind: 'idle' };
const ASKED: GateState = { kind: 'asked', sinceMs: 0 };

it('what may take minutes ends as soon as etcd waits for its configuration', async (t) => {
  const states = [IDLE, IDLE, ASKED];
  const deps = { gate: { state: () => states.shift() ?? ASKED }, clock: { pause: async () => undefined } };
  const given = await unlessAsked(deps, t.signal, async (scope) => {
    const { promise, resolve } = Promise.withResolvers<string>();
    scope.addEventListener('abort', () => resolve('given up'));
    return promise;
  });
  assert.equal(given, 'given up');
  assert.equal(states.length, 0);
});

it('what ends by itself gives its result, and the gate is not looked at any more', async (t) => {
  let looks = 0;
  const gate = {
    state: () => {
      looks += 1;
      return IDLE;
    },
  };
  const pause = (_ms: number, scope: AbortSignal): Promise<void> =>
    new Promise((resolve) => scope.addEventListener('abort', () => resolve()));
  assert.equal(await unlessAsked({ gate, clock: { pause } }, t.signal, async () => 'done'), 'done');
  assert.equal(looks, 1);
});
