import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import {
  type CaFacts,
  type OwnCaView,
  planOwnCa,
  SECRET_BACK_MS,
  type StoredCa,
} from '../../../src/operator/tls/plan-own-ca.ts';
import { CLIENTS_MS } from '../../../src/operator/tls/rotation.ts';
import fc from '../../support/fast-check.ts';

const YEAR_MS = 365 * 86_400_000;
const NOW_MS = 10 * YEAR_MS;

function aCa(name: string, fields: Partial<CaFacts> = {}): CaFacts {
  return {
    fingerprint: name,
    notBeforeMs: NOW_MS,
    notAfterMs: NOW_MS + 10 * YEAR_MS,
    canSign: true,
    ...fields,
  };
}

function stored(fields: Partial<StoredCa> = {}): StoredCa {
  const current = aCa('a');
  return { current, next: undefined, previous: undefined, sinceMs: 0, answered: '', ...fields };
}

function plan(fields: Partial<OwnCaView> = {}) {
  const members = { isTrustLoaded: true, areLeavesTaken: true };
  return planOwnCa({ nowMs: NOW_MS, stored: stored(), members, request: '', isRotated: true, ...fields });
}

describe('the plan of a cluster’s own CA', () => {
  it('makes the first one', () => {
    assert.deepEqual(plan({ stored: null }), { kind: 'begin' });
  });

  it('rests while it is young and nobody asks', () => {
    assert.deepEqual(plan(), { kind: 'rest' });
  });

  it('makes the next one after two thirds of its life, unless rotation is off', () => {
    const nowMs = NOW_MS + 7 * YEAR_MS;
    assert.deepEqual(plan({ nowMs }), { kind: 'trust-both' });
    assert.deepEqual(plan({ nowMs, isRotated: false }), { kind: 'rest' });
  });

  it('answers a request once', () => {
    assert.deepEqual(plan({ request: 'may' }), { kind: 'trust-both' });
    assert.deepEqual(plan({ request: 'may', stored: stored({ answered: 'may' }) }), { kind: 'rest' });
  });

  it('takes a request that is taken away for none', () => {
    assert.deepEqual(plan({ request: '', stored: stored({ answered: 'may' }) }), { kind: 'rest' });
  });

  it('is not touched while the CA that is given in its place cannot be used', () => {
    const nowMs = NOW_MS + 7 * YEAR_MS;
    const lost = { canSign: false };
    for (const each of [
      stored({ current: aCa('a', lost) }),
      stored({ current: aCa('a', lost), next: aCa('b', lost) }),
      stored({ current: aCa('b', lost), previous: aCa('a', lost) }),
    ]) {
      assert.deepEqual(plan({ stored: each, given: 'unknown', request: 'may', nowMs }), { kind: 'rest' });
    }
  });

  it('gives its Secret time to come back before another one restarts every member', () => {
    const lost = stored({ current: aCa('a', { canSign: false }) });
    assert.deepEqual(plan({ stored: lost, missingSinceMs: NOW_MS - SECRET_BACK_MS + 1 }), {
      kind: 'rest',
      waitingFor: 'Secret',
    });
    assert.deepEqual(plan({ stored: lost, missingSinceMs: NOW_MS - SECRET_BACK_MS }), { kind: 'trust-both' });
  });

  it('replaces one whose key is lost, also where rotation is off and members do not say', () => {
    const members = { isTrustLoaded: 'unknown', areLeavesTaken: 'unknown' } as const;
    const lost = stored({ current: aCa('a', { canSign: false }) });
    assert.deepEqual(plan({ stored: lost, members, isRotated: false }), { kind: 'trust-both' });
  });

  it('does not begin a rotation before every member has loaded what the last one left', () => {
    const members = { isTrustLoaded: 'unknown', areLeavesTaken: true } as const;
    assert.deepEqual(plan({ request: 'may', members }), { kind: 'rest', waitingFor: 'TrustLoaded' });
  });

  it('signs with the next one only when every member trusts it, and clients had time to', () => {
    const both = stored({ next: aCa('b'), sinceMs: NOW_MS - CLIENTS_MS });
    const members = { isTrustLoaded: 'unknown', areLeavesTaken: true } as const;
    assert.deepEqual(plan({ stored: both, members }), { kind: 'rest', waitingFor: 'TrustLoaded' });
    assert.deepEqual(plan({ stored: { ...both, sinceMs: NOW_MS } }), { kind: 'rest', waitingFor: 'Clients' });
    assert.deepEqual(plan({ stored: both }), { kind: 'show-new' });
  });

  it('drops the previous one only when every member shows a certificate of the new one', () => {
    const after = stored({ previous: aCa('z'), sinceMs: NOW_MS - CLIENTS_MS });
    const members = { isTrustLoaded: true, areLeavesTaken: false };
    assert.deepEqual(plan({ stored: after, members }), { kind: 'rest', waitingFor: 'LeavesTaken' });
    assert.deepEqual(plan({ stored: after }), { kind: 'trust-new' });
  });

  it('never leaves two members that do not trust each other, whoever restarts or takes up files when', () => {
    fc.assert(
      fc.property(fc.array(fc.nat({ max: 8 }), { minLength: 20, maxLength: 200 }), (events) => {
        aCluster(events).run();
      }),
      { numRuns: 300 },
    );
  });
});

type Held = {
  trust: readonly string[];
  leafBy: string;
  onDisk: { trust: readonly string[]; leafBy: string };
};

/** Three members that take up files and restart when `events` say so, and an operator that carries its plan out. */
function aCluster(events: readonly number[]) {
  let nowMs = NOW_MS;
  let serial = 1;
  let state = stored({ sinceMs: nowMs });
  const fresh = (): Held['onDisk'] => ({ trust: trustOf(state), leafBy: state.current.fingerprint });
  const members: Held[] = [0, 1, 2].map(() => {
    const onDisk = fresh();
    return { ...onDisk, onDisk };
  });
  const carryOut = (request: string): void => {
    const trust = trustOf(state).join();
    const step = planOwnCa({
      nowMs,
      stored: state,
      request,
      isRotated: true,
      members: {
        isTrustLoaded: members.every((member) => member.trust.join() === trust),
        areLeavesTaken: members.every(({ onDisk }) => onDisk.leafBy === state.current.fingerprint),
      },
    });
    switch (step.kind) {
      case 'trust-both':
        serial += 1;
        state = { ...state, next: aCa(`a${serial}`), sinceMs: nowMs, answered: request };
        break;
      case 'show-new':
        assert.ok(state.next !== undefined);
        state = { ...state, current: state.next, previous: state.current, next: undefined, sinceMs: nowMs };
        break;
      case 'trust-new':
        state = { ...state, previous: undefined, sinceMs: nowMs };
        break;
      default:
        break;
    }
  };
  return {
    run: () => {
      for (const [index, event] of events.entries()) {
        nowMs += CLIENTS_MS / 2;
        const member = members[event % 3];
        assert.ok(member !== undefined);
        if (event < 3) {
          member.onDisk = fresh();
        } else if (event < 6) {
          member.trust = member.onDisk.trust;
        } else {
          carryOut(event === 8 ? `request ${index}` : state.answered);
        }
        for (const one of members) {
          for (const other of members) {
            assert.ok(
              one.trust.includes(other.onDisk.leafBy),
              `${one.trust.join()} does not take ${other.onDisk.leafBy}`,
            );
          }
        }
      }
    },
  };
}

function trustOf({ current, next, previous }: StoredCa): readonly string[] {
  return [current, next, previous].flatMap((one) => (one === undefined ? [] : [one.fingerprint])).toSorted();
}
