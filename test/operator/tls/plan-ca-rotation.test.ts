import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import {
  type CaFacts,
  CLIENT_RELOAD_MS,
  MISSING_SECRET_GRACE_MS,
  type OwnCaView,
  planOwnCa,
  type StoredCa,
} from '../../../src/operator/tls/plan-ca-rotation.ts';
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
  const members = { isTrustLoaded: true, areLeavesLoaded: true };
  return planOwnCa({ nowMs: NOW_MS, stored: stored(), members, request: '', isRotated: true, ...fields });
}

describe('planOwnCa', () => {
  it('creates the first CA', () => {
    assert.deepEqual(plan({ stored: null }), { kind: 'begin' });
  });

  it('does nothing while the CA is recent and no rotation is requested', () => {
    assert.deepEqual(plan(), { kind: 'rest' });
  });

  it('starts a rotation after two thirds of the lifetime, unless rotation is disabled', () => {
    const nowMs = NOW_MS + 7 * YEAR_MS;
    assert.deepEqual(plan({ nowMs }), { kind: 'trust-both' });
    assert.deepEqual(plan({ nowMs, isRotated: false }), { kind: 'rest' });
  });

  it('acts on a request only once', () => {
    assert.deepEqual(plan({ request: 'may' }), { kind: 'trust-both' });
    assert.deepEqual(plan({ request: 'may', stored: stored({ answered: 'may' }) }), { kind: 'rest' });
  });

  it('does not treat a removed annotation as a request', () => {
    assert.deepEqual(plan({ request: '', stored: stored({ answered: 'may' }) }), { kind: 'rest' });
  });

  it('does nothing while the user-provided CA cannot be used', () => {
    const nowMs = NOW_MS + 7 * YEAR_MS;
    const lost = { canSign: false };
    for (const each of [
      stored({ current: aCa('a', lost) }),
      stored({ current: aCa('a', lost), next: aCa('b', lost) }),
      stored({ current: aCa('b', lost), previous: aCa('a', lost) }),
    ]) {
      assert.deepEqual(plan({ stored: each, provided: 'unknown', request: 'may', nowMs }), { kind: 'rest' });
    }
  });

  it('waits for a missing Secret before it creates a CA, which would restart every member', () => {
    const lost = stored({ current: aCa('a', { canSign: false }) });
    assert.deepEqual(plan({ stored: lost, missingSinceMs: NOW_MS - MISSING_SECRET_GRACE_MS + 1 }), {
      kind: 'rest',
      waitingFor: 'Secret',
    });
    assert.deepEqual(plan({ stored: lost, missingSinceMs: NOW_MS - MISSING_SECRET_GRACE_MS }), {
      kind: 'trust-both',
    });
  });

  it('replaces a CA whose key is lost, even if rotation is disabled and members have not reported', () => {
    const members = { isTrustLoaded: 'unknown', areLeavesLoaded: 'unknown' } as const;
    const lost = stored({ current: aCa('a', { canSign: false }) });
    assert.deepEqual(plan({ stored: lost, members, isRotated: false }), { kind: 'trust-both' });
  });

  it('does not start a rotation before every member has loaded the result of the last one', () => {
    const members = { isTrustLoaded: 'unknown', areLeavesLoaded: true } as const;
    assert.deepEqual(plan({ request: 'may', members }), { kind: 'rest', waitingFor: 'TrustLoaded' });
  });

  it('signs with the next CA only after every member trusts it and clients have had time to reload', () => {
    const both = stored({ next: aCa('b'), sinceMs: NOW_MS - CLIENT_RELOAD_MS });
    const members = { isTrustLoaded: 'unknown', areLeavesLoaded: true } as const;
    assert.deepEqual(plan({ stored: both, members }), { kind: 'rest', waitingFor: 'TrustLoaded' });
    assert.deepEqual(plan({ stored: { ...both, sinceMs: NOW_MS } }), { kind: 'rest', waitingFor: 'Clients' });
    assert.deepEqual(plan({ stored: both }), { kind: 'show-new' });
  });

  it('drops the previous CA only after every member presents a certificate from the new CA', () => {
    const after = stored({ previous: aCa('z'), sinceMs: NOW_MS - CLIENT_RELOAD_MS });
    const members = { isTrustLoaded: true, areLeavesLoaded: false };
    assert.deepEqual(plan({ stored: after, members }), { kind: 'rest', waitingFor: 'LeavesTaken' });
    assert.deepEqual(plan({ stored: after }), { kind: 'trust-new' });
  });

  it('never leaves two members that distrust each other, in any order of restarts and file updates', () => {
    fc.assert(
      fc.property(fc.array(fc.nat({ max: 8 }), { minLength: 20, maxLength: 200 }), (events) => {
        aCluster(events).run();
      }),
      { numRuns: 300 },
    );
  });
});

type MemberState = {
  trust: readonly string[];
  leafBy: string;
  onDisk: { trust: readonly string[]; leafBy: string };
};

/** Simulates three members that reload files and restart as `events` dictate, and an operator that applies its plan. */
function aCluster(events: readonly number[]) {
  let nowMs = NOW_MS;
  let serial = 1;
  let state = stored({ sinceMs: nowMs });
  const fresh = (): MemberState['onDisk'] => ({ trust: trustOf(state), leafBy: state.current.fingerprint });
  const members: MemberState[] = [0, 1, 2].map(() => {
    const onDisk = fresh();
    return { ...onDisk, onDisk };
  });
  const applyPlan = (request: string): void => {
    const trust = trustOf(state).join();
    const step = planOwnCa({
      nowMs,
      stored: state,
      request,
      isRotated: true,
      members: {
        isTrustLoaded: members.every((member) => member.trust.join() === trust),
        areLeavesLoaded: members.every(({ onDisk }) => onDisk.leafBy === state.current.fingerprint),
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
        nowMs += CLIENT_RELOAD_MS / 2;
        const member = members[event % 3];
        assert.ok(member !== undefined);
        if (event < 3) {
          member.onDisk = fresh();
        } else if (event < 6) {
          member.trust = member.onDisk.trust;
        } else {
          applyPlan(event === 8 ? `request ${index}` : state.answered);
        }
        for (const one of members) {
          for (const other of members) {
            assert.ok(
              one.trust.includes(other.onDisk.leafBy),
              `${one.trust.join()} does not trust ${other.onDisk.leafBy}`,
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
