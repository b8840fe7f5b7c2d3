import assert from 'node:assert/strict';
import { it } from 'node:test';
import { decide } from '../../../../src/agent/decide/decide.ts';
import { planNextQueries } from '../../../../src/agent/decide/plan-next-queries.ts';
import { memberId } from '../../../support/member-view-fixture.ts';
import { describeCases } from '../decision-case.ts';
import { aViewWithHeartbeats, LATE_HEARTBEATS_CASES } from './move-leader-on-late-heartbeats-cases.ts';
import { aViewWithDisks, SLOW_DISK_CASES } from './move-leader-on-slow-disk-cases.ts';

describeCases('the agent of a leader whose heartbeats are late', LATE_HEARTBEATS_CASES);

it('the voter with the fastest disk becomes the leader', () => {
  const decision = decide(aViewWithHeartbeats(20));
  assert.ok(decision.kind === 'hand-over');
  assert.equal(decision.target, memberId(2));
});

it('the other agents are queried only if the local heartbeats are late', () => {
  assert.equal(planNextQueries(aViewWithHeartbeats(20), false).siblings, true);
  assert.equal(planNextQueries(aViewWithHeartbeats(19), false).siblings, false);
});

describeCases('the agent of a member whose disk is slow', SLOW_DISK_CASES);

it('the voter with the fastest disk becomes the leader', () => {
  const decision = decide(aViewWithDisks([1, 70], [140, 160], [50, 60]));
  assert.ok(decision.kind === 'hand-over');
  assert.equal(decision.target, memberId(2));
});

it('the other agents are queried for their disk latency only if the local disk is slow', () => {
  assert.equal(planNextQueries(aViewWithDisks(undefined, [140, 160], undefined), false).siblings, true);
  assert.equal(planNextQueries(aViewWithDisks(undefined, [99, 160], undefined), false).siblings, false);
});
