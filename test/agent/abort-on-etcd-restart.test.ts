import assert from 'node:assert/strict';
import { it } from 'node:test';
import type { GateState } from '../../src/adapters/etcd/startup-gate-interface.ts';
import { abortOnEtcdRestart } from '../../src/agent/act/apply-decision.ts';

const IDLE: GateState = { kind: 'idle' };
const ASKED: GateState = { kind: 'asked', sinceMs: 0 };

it('aborts long-running work as soon as etcd waits for its configuration', async (t) => {
  const states = [IDLE, IDLE, ASKED];
  const deps = { gate: { state: () => states.shift() ?? ASKED }, clock: { pause: async () => undefined } };
  const result = await abortOnEtcdRestart(deps, t.signal, async (scope) => {
    const { promise, resolve } = Promise.withResolvers<string>();
    scope.addEventListener('abort', () => resolve('aborted'));
    return promise;
  });
  assert.equal(result, 'aborted');
  assert.equal(states.length, 0);
});

it('returns the result of work that finishes, and stops polling the gate', async (t) => {
  let polls = 0;
  const gate = {
    state: () => {
      polls += 1;
      return IDLE;
    },
  };
  const pause = (_ms: number, scope: AbortSignal): Promise<void> =>
    new Promise((resolve) => scope.addEventListener('abort', () => resolve()));
  assert.equal(await abortOnEtcdRestart({ gate, clock: { pause } }, t.signal, async () => 'done'), 'done');
  assert.equal(polls, 1);
});
