import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { decide } from '../../../../src/agent/decide/decide.ts';
import { planNextQueries } from '../../../../src/agent/decide/plan-next-queries.ts';
import { recordSuccess, updateHistory } from '../../../../src/agent/decide/update-decision-history.ts';
import type { MemberView } from '../../../../src/model/agent-observed-state.ts';
import { aMember, aQuorum, memberId, running } from '../../../support/member-view-fixture.ts';
import { describeCases } from '../decision-case.ts';
import { aLeadingView } from '../running/leader-maintenance-tasks-cases.ts';
import {
  afterCompaction,
  anExhaustedView,
  FRAGMENTED,
  FULL,
  LARGE,
  LOW,
  SPACE_CASES,
} from './nospace-alarm-cases.ts';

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
    assert.equal(planNextQueries(aLeadingView({ etcd: raised }), false).voterStatuses, true);
    assert.equal(planNextQueries(aLeadingView(), false).voterStatuses, false);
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

/** Returns `view` after the agent has performed its next action, which changed no size. */
function afterAction(view: MemberView): MemberView {
  const decision = decide(view);
  return { ...view, history: recordSuccess(updateHistory(view, decision), decision) };
}

describe('a NOSPACE alarm that defragmentation does not resolve', () => {
  const several = afterCompaction(anExhaustedView([LARGE, LARGE, LARGE]), 7);
  const single = { ...afterCompaction(anExhaustedView([FULL, FULL]), 7), voters: aQuorum([aMember(1)]) };

  for (const [name, view] of Object.entries({ 'three members': several, 'one member': single })) {
    it(`costs ${name} one defragmentation for each compaction`, () => {
      assert.equal(decide(view).kind, 'defragment');
      const tried = afterAction(view);
      assert.match(decide(afterAction(tried)).message, /cannot reclaim enough space/);
      assert.equal(decide(afterCompaction(tried, 8)).kind, 'defragment');
    });
  }

  it('is tried again if the defragmentation failed', () => {
    assert.equal(decide({ ...several, history: updateHistory(several, decide(several)) }).kind, 'defragment');
  });

  it('is tried again during the next alarm', () => {
    const { history } = afterAction({ ...afterAction(several), etcd: running({ leaderId: memberId(1) }) });
    assert.equal(decide({ ...several, history }).kind, 'defragment');
  });

  it('does not move leadership back and forth between databases that stay fragmented', () => {
    const view = afterCompaction(anExhaustedView([FRAGMENTED, FRAGMENTED]), 7);
    assert.equal(decide(afterAction(view)).kind, 'wait');
  });

  it('waits for a running compaction, and says so', () => {
    const voterStatuses = new Map(
      [...several.voterStatuses].map(([id, status]) => [id, { ...status, flushError: 'too slow' }]),
    );
    assert.match(decide({ ...several, voterStatuses }).message, /no compaction is running \(too slow\)/);
  });
});
