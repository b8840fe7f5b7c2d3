import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { peerOrdinalsToQuery } from '../../../../src/agent/decide/membership/peers-to-query.ts';
import { unknown } from '../../../../src/model/known-or-unknown-value.ts';
import { aMember, anIntent, aQuorum, aSelf } from '../../../support/member-view-fixture.ts';

const alone = { self: aSelf({ ordinal: 0 }), intent: anIntent({ replicas: 1 }) };
const ALL_OTHERS = [1, 2, 3, 4, 5, 6, 7, 8];

describe('the ordinals that an agent without a local voter queries', () => {
  it('are the other voters in the last member list, or else all desired and listed ordinals', () => {
    const view = { ...alone, intent: anIntent({ replicas: 3 }) };
    assert.deepEqual(peerOrdinalsToQuery(view, undefined), [1, 2]);
    assert.deepEqual(peerOrdinalsToQuery(view, aQuorum([aMember(0), aMember(4)])), [4]);
    const learner = { ...aMember(4), isLearner: true };
    assert.deepEqual(peerOrdinalsToQuery(view, aQuorum([aMember(1), learner])), [1]);
    assert.deepEqual(peerOrdinalsToQuery(view, aQuorum([aMember(0), learner])), [1, 2, 4]);
  });

  it('are all ordinals after a failed query, because the voters may be leaving and waiting for this member', () => {
    assert.deepEqual(peerOrdinalsToQuery(alone, undefined), []);
    assert.deepEqual(peerOrdinalsToQuery(alone, { kind: 'silent', why: 'no peers to query' }), ALL_OTHERS);
  });

  it('assume the most common size if the desired size is unknown', () => {
    assert.deepEqual(peerOrdinalsToQuery({ ...alone, intent: unknown('it timed out') }, undefined), [1, 2]);
  });
});
