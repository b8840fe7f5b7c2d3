import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { decide } from '../../../../src/agent/decide/decide.ts';
import { memberId } from '../../../support/member-view-fixture.ts';
import { describeCases } from '../decision-case.ts';
import { aLearner, PROMOTION_CASES } from './promotion-cases.ts';

describeCases('a running learner', PROMOTION_CASES);

describe('a promotion', () => {
  it('names only this member and is sent to the leader', () => {
    const decision = decide(aLearner());
    assert.ok(decision.kind === 'promote-self');
    assert.equal(decision.memberId, memberId(1));
    assert.equal(decision.leaderUrl, 'http://leader:2379');
  });

  it('reports the lag, which is never negative', () => {
    assert.match(decide(aLearner({}, -5n)).message, /[ (]0 entries/);
    assert.match(decide(aLearner({}, 7n)).message, /[ (]7 entries/);
  });

  it('uses an absolute lag limit instead of etcd’s 90% rule', () => {
    const view = aLearner({}, 600n);
    assert.equal(decide(view).reason, 'CatchingUp');
  });
});
