import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { ordinalsToAsk } from '../../../../src/agent/decide/membership/whom-to-ask.ts';
import { unknown } from '../../../../src/model/known.ts';
import { aMember, anIntent, aQuorum, aSelf } from '../../../support/a-member-view.ts';

const alone = { self: aSelf({ ordinal: 0 }), intent: anIntent({ replicas: 1 }) };
const EVERYBODY_ELSE = [1, 2, 3, 4, 5, 6, 7, 8];

describe('whom a member asks that has no voter beside it', () => {
  it('is everybody who is wanted, and whoever was listed last', () => {
    const view = { ...alone, intent: anIntent({ replicas: 3 }) };
    assert.deepEqual(ordinalsToAsk(view, undefined), [1, 2]);
    assert.deepEqual(ordinalsToAsk(view, aQuorum([aMember(0), aMember(4)])), [1, 2, 4]);
  });

  it('is anybody once those were asked in vain: the voters may be on their way out, and wait for this one', () => {
    assert.deepEqual(ordinalsToAsk(alone, undefined), []);
    assert.deepEqual(ordinalsToAsk(alone, { kind: 'silent', why: 'nobody to ask' }), EVERYBODY_ELSE);
  });

  it('is as many as most clusters have where the size is unknown', () => {
    assert.deepEqual(ordinalsToAsk({ ...alone, intent: unknown('it timed out') }, undefined), [1, 2]);
  });
});
