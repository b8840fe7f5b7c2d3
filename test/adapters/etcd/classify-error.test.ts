import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { causeOfFailure, refusalIn } from '../../../src/adapters/etcd/classify-error.ts';
import { REFUSALS, type Refusal } from '../../../src/adapters/etcd/member-api.ts';
import { keysOf } from '../../support/keys-of.ts';

/** From `api/v3rpc/rpctypes/error.go` of etcd 3.5–3.7. The contract suite checks them against the binaries. */
const MESSAGES: Readonly<Record<Refusal, readonly string[]>> = {
  'unhealthy-cluster': ['etcdserver: unhealthy cluster'],
  'learner-not-ready': ['etcdserver: can only promote a learner member which is in sync with leader'],
  'not-a-learner': ['etcdserver: can only promote a learner member'],
  'too-many-learners': ['etcdserver: too many learner members in cluster'],
  'already-listed': ['etcdserver: member ID already exist', 'etcdserver: Peer URLs already exists'],
  'not-found': ['etcdserver: member not found'],
  'not-enough-started': ['etcdserver: re-configuration failed due to not enough started members'],
  'not-leader': ['etcdserver: not leader'],
  'bad-transferee': ['etcdserver: bad leader transferee'],
  'learner-cannot': ['etcdserver: rpc not supported for learner'],
  'permission-denied': ['etcdserver: permission denied'],
  'not-reached': [
    '14 UNAVAILABLE: No connection established. Last error: Error: connect ECONNREFUSED 127.80.0.10:2379. Resolution note: ',
  ],
  other: ['etcdserver: user name is empty', 'etcdserver: mvcc: database space exceeded'],
};

describe('error classification', () => {
  for (const refusal of keysOf(MESSAGES)) {
    for (const message of MESSAGES[refusal]) {
      it(`"${message}" is ${refusal}`, () => {
        assert.equal(refusalIn(message), refusal);
        assert.equal(refusalIn(`9 FAILED_PRECONDITION: ${message}`), refusal);
      });
    }
  }

  it('finds no rejection if etcd does not know the outcome of the change', () => {
    const undecided = [
      'etcdserver: request timed out',
      'etcdserver: request timed out, possibly due to previous leader failure',
      'etcdserver: request timed out, possibly due to connection lost',
      'etcdserver: leader changed',
      'etcdserver: no leader',
      'etcdserver: server stopped',
      'etcdserver: too many requests',
    ];
    for (const text of undecided) {
      assert.equal(refusalIn(text), undefined, text);
    }
  });

  it('finds no rejection if there was no response', () => {
    for (const text of ['4 DEADLINE_EXCEEDED: Deadline exceeded', '14 UNAVAILABLE: No connection', '']) {
      assert.equal(refusalIn(text), undefined, text);
    }
  });

  it('is tested with a message for every kind of rejection', () => {
    assert.deepEqual(keysOf(MESSAGES).toSorted(), REFUSALS.toSorted());
  });
});

it('the cause of a failed call has no part that changes between attempts', () => {
  const prefix = '14 UNAVAILABLE: No connection established. Last error:';
  assert.deepEqual(
    [
      `${prefix} Error: certificate has expired. Resolution note: `,
      `${prefix} connect ECONNREFUSED 127.0.0.1:2379 (2026-01-02T03:04:05.678Z)`,
      '14 UNAVAILABLE: read ECONNRESET',
      '4 DEADLINE_EXCEEDED: Deadline exceeded after 0.501s,Waiting for LB pick',
    ].map(causeOfFailure),
    ['certificate has expired', 'connect ECONNREFUSED 127.0.0.1:2379', 'read ECONNRESET', undefined],
  );
});
