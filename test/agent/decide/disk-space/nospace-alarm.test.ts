import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { decide } from '../../../../src/agent/decide/decide.ts';
import { planObservation } from '../../../../src/agent/decide/plan-next-queries.ts';
import { aMember, aQuorum, memberId, running } from '../../../support/member-view-fixture.ts';
import { describeCases } from '../decision-case.ts';
import { aLeadingView } from '../running/leader-maintenance-tasks-cases.ts';
import { anExhaustedView, FRAGMENTED, LOW, SPACE_CASES } from './nospace-alarm-cases.ts';

describeCases('the agent of a leader with a NOSPACE alarm', SPACE_CASES);

describe('the remedy for NOSPACE', () => {
  it('defragments one voter at a time', () => {
    const decision = decide(anExhaustedView([FRAGMENTED, FRAGMENTED, FRAGMENTED]));
    assert.ok(decision.kind === 'defragment');
    assert.equal(decision.clientUrl, aMember(0).clientUrls[0]);
  });

  it('transfers leadership to a voter that is already defragmented', () => {
    const decision = decide(anExhaustedView([LOW, FRAGMENTED, LOW]));
    assert.ok(decision.kind === 'hand-over');
    assert.equal(decision.target, memberId(0));
    assert.equal(decision.leaderUrl, 'http://leader:2379');
  });

  it('queries the database size of every voter, but only during the alarm', () => {
    const raised = running({ leaderId: memberId(1), errors: ['alarm:NOSPACE'] });
    assert.equal(planObservation(aLeadingView({ etcd: raised }), false).voterStatuses, true);
    assert.equal(planObservation(aLeadingView(), false).voterStatuses, false);
  });

  it('tells the user what to do if defragmentation cannot help', () => {
    const full = { dbSizeBytes: 1_000_000, dbSizeInUseBytes: 999_000 };
    const { message } = decide(anExhaustedView([full, full]));
    assert.match(message, /1000000 bytes \(999000 in use\).*compact.*volume.*quota/);
  });

  it('touches nothing while this member is not listed itself', () => {
    const view = { ...anExhaustedView([FRAGMENTED, FRAGMENTED]), voters: aQuorum([aMember(0)]) };
    assert.notEqual(decide(view).kind, 'hand-over');
  });
});
