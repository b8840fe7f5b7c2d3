import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { CLIENT_RELOAD_MS, planTrust, type TrustView } from '../../../src/operator/tls/plan-ca-rotation.ts';

const NOW_MS = 1_000_000_000;

function plan(fields: Partial<TrustView> = {}) {
  return planTrust({
    nowMs: NOW_MS,
    trusted: ['a'],
    sinceMs: NOW_MS - CLIENT_RELOAD_MS,
    desired: ['a'],
    presented: { isDesired: true, isOfSameCa: false },
    members: { isTrustLoaded: true, areLeavesLoaded: true },
    isRenewOnly: false,
    ...fields,
  });
}

const STORED_IS_OLD = { isDesired: false, isOfSameCa: false };
const UNREPORTED = { isTrustLoaded: 'unknown', areLeavesLoaded: 'unknown' } as const;

describe('planTrust', () => {
  it('starts with the desired CAs if there are no members yet', () => {
    assert.deepEqual(plan({ trusted: null, members: UNREPORTED }), { kind: 'begin' });
  });

  it('does nothing if everything is as desired', () => {
    assert.deepEqual(plan(), { kind: 'rest' });
  });

  it('trusts both CAs first', () => {
    assert.deepEqual(plan({ desired: ['b'], presented: STORED_IS_OLD }), { kind: 'trust-both' });
  });

  it('switches certificates after every member trusts their CA and clients have had time to reload', () => {
    const both = { trusted: ['a', 'b'], desired: ['b'], presented: STORED_IS_OLD };
    assert.deepEqual(plan({ ...both, members: UNREPORTED }), { kind: 'rest', waitingFor: 'TrustLoaded' });
    assert.deepEqual(plan({ ...both, sinceMs: NOW_MS }), { kind: 'rest', waitingFor: 'Clients' });
    assert.deepEqual(plan(both), { kind: 'show-new' });
  });

  it('uses a renewal by the same CA regardless of member reports', () => {
    const presented = { isDesired: false, isOfSameCa: true };
    assert.deepEqual(plan({ presented, members: UNREPORTED, sinceMs: NOW_MS }), { kind: 'show-new' });
  });

  it('uses a renewal by the same CA, and does nothing else, in renew-only mode', () => {
    const isRenewOnly = true;
    const renewal = { isDesired: false, isOfSameCa: true };
    assert.deepEqual(plan({ isRenewOnly, presented: renewal }), { kind: 'show-new' });
    for (const change of [
      { trusted: null },
      { desired: ['b'], presented: STORED_IS_OLD },
      { trusted: ['a', 'b'], desired: ['b'], presented: STORED_IS_OLD },
      { trusted: ['a', 'b'], desired: ['b'] },
    ]) {
      assert.deepEqual(plan({ isRenewOnly, ...change }), { kind: 'rest' });
    }
  });

  it('trusts only the new CA after every member presents a certificate from it', () => {
    const last = { trusted: ['a', 'b'], desired: ['b'] };
    const members = { isTrustLoaded: true, areLeavesLoaded: false };
    assert.deepEqual(plan({ ...last, members }), { kind: 'rest', waitingFor: 'LeavesTaken' });
    assert.deepEqual(plan({ ...last, sinceMs: NOW_MS }), { kind: 'rest', waitingFor: 'Clients' });
    assert.deepEqual(plan(last), { kind: 'trust-new' });
  });
});
