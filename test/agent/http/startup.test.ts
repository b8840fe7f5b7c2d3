import assert from 'node:assert/strict';
import { it } from 'node:test';
import { mayTakeClients } from '../../../src/agent/http/startup.ts';

it('sends no client to an etcd that answers while it is yet to be defragmented, nor to one that does not answer', () => {
  assert.equal(mayTakeClients({ kind: 'answered', value: undefined }, false), true);
  assert.equal(mayTakeClients({ kind: 'answered', value: undefined }, true), false);
  for (const why of ['14 UNAVAILABLE: No connection established', '4 DEADLINE_EXCEEDED']) {
    assert.equal(mayTakeClients({ kind: 'unknown', why }, false), false, why);
  }
});
