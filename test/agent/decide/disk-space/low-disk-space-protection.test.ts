import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { decide } from '../../../../src/agent/decide/decide.ts';
import { planNextQueries } from '../../../../src/agent/decide/plan-next-queries.ts';
import fc from '../../../support/fast-check.ts';
import { describeCases } from '../decision-case.ts';
import { aViewWithFreeSpace, FREE_SPACE_CASES } from './low-disk-space-protection-cases.ts';

describeCases('the agent on a volume that fills up', FREE_SPACE_CASES);

describe('the alarm for low disk space', () => {
  it('queries the other agents only while the local volume is low on space', () => {
    assert.equal(planNextQueries(aViewWithFreeSpace(10_000_000, ['silent', 'silent']), false).siblings, true);
    assert.equal(
      planNextQueries(aViewWithFreeSpace(1_000_000_000, ['silent', 'silent']), false).siblings,
      false,
    );
  });

  it('is never both raised and disarmed in the same state', () => {
    const left = fc.oneof(
      fc.integer({ min: 0, max: 200_000_000 }),
      fc.constantFrom('silent' as const, 'old' as const),
    );
    fc.assert(
      fc.property(fc.integer({ min: 0, max: 200_000_000 }), fc.tuple(left, left), (own, others) => {
        const isRaised = decide(aViewWithFreeSpace(own, others)).kind === 'raise-space-alarm';
        const isDisarmed =
          decide(aViewWithFreeSpace(own, others, 'alarm:NOSPACE')).kind === 'disarm-space-alarm';
        assert.ok(!(isRaised && isDisarmed));
      }),
    );
  });
});
