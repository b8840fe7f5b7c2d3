import assert from 'node:assert/strict';
import { it } from 'node:test';
import { canAcceptClients } from '../../../src/agent/http/readiness.ts';

it('accepts no clients while defragmentation is pending or etcd does not respond', () => {
  assert.equal(canAcceptClients({ kind: 'answered', value: undefined }, false), true);
  assert.equal(canAcceptClients({ kind: 'answered', value: undefined }, true), false);
  for (const why of ['14 UNAVAILABLE: No connection established', '4 DEADLINE_EXCEEDED']) {
    assert.equal(canAcceptClients({ kind: 'unknown', why }, false), false, why);
  }
});
