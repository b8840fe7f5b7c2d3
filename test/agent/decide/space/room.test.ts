import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { decide } from '../../../../src/agent/decide/decide.ts';
import { wantsOf } from '../../../../src/agent/decide/wants.ts';
import fc from '../../../support/fast-check.ts';
import { describeCases } from '../decision-case.ts';
import { aViewWithRoom, ROOM_CASES } from './room-cases.ts';

describeCases('the agent on a volume that fills up', ROOM_CASES);

describe('the alarm for want of room', () => {
  it('asks the other agents only while the own volume is short', () => {
    assert.equal(wantsOf(aViewWithRoom(10_000_000, ['silent', 'silent']), false).siblings, true);
    assert.equal(wantsOf(aViewWithRoom(1_000_000_000, ['silent', 'silent']), false).siblings, false);
  });

  it('is never raised and lifted in the same state', () => {
    const left = fc.oneof(
      fc.integer({ min: 0, max: 200_000_000 }),
      fc.constantFrom('silent' as const, 'old' as const),
    );
    fc.assert(
      fc.property(fc.integer({ min: 0, max: 200_000_000 }), fc.tuple(left, left), (own, others) => {
        const isRaised = decide(aViewWithRoom(own, others)).kind === 'raise-space-alarm';
        const isLifted = decide(aViewWithRoom(own, others, 'alarm:NOSPACE')).kind === 'disarm-space-alarm';
        assert.ok(!(isRaised && isLifted));
      }),
    );
  });
});
