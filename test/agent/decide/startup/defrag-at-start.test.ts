import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { decide } from '../../../../src/agent/decide/decide.ts';
import { emptyHistory, updateHistory } from '../../../../src/agent/decide/update-decision-history.ts';
import type { Decision } from '../../../../src/model/agent-decision.ts';
import type { DecisionHistory, MemberView } from '../../../../src/model/agent-observed-state.ts';
import {
  aMember,
  anIntent,
  aQuorum,
  dataVolume,
  memberId,
  NOW_MS,
} from '../../../support/member-view-fixture.ts';
import { aLeadingView } from '../running/leader-maintenance-tasks-cases.ts';
import { aRestart } from './gate-cases.ts';

function aStart(
  databaseBytes: number,
  intent = anIntent({ defrag: { freeRatio: 0.5, readyPods: 2 } }),
): MemberView {
  const space = { sizeBytes: 20e9, freeBytes: 10e9, leftBytes: 10e9, databaseBytes };
  return aRestart({ intent, volume: { ...dataVolume(), ...{ space } } });
}

/** Returns an agent's decision for the last of these views. */
function decisionAfter(...views: readonly MemberView[]): Decision | undefined {
  return turnsOn(views).at(-1)?.decision;
}

/** Returns an agent's decision and resulting history for each of these views. */
function turnsOn(views: readonly MemberView[]): readonly { decision: Decision; history: DecisionHistory }[] {
  let history = emptyHistory(NOW_MS);
  return views.map((view) => {
    const decision = decide({ ...view, history });
    history = updateHistory({ ...view, history }, decision);
    return { decision, history };
  });
}

describe('a start that defragments', () => {
  const large = aStart(8e9);
  const small = aStart(1e8);
  const ordinary = aStart(8e9, anIntent());
  const following = aLeadingView({}, { leaderId: memberId(0) });

  it('runs the initial corruption check only for a small database', () => {
    const checks = [large, small, ordinary]
      .map((view) => decide(view))
      .map((decision) => (decision.kind === 'resume' ? decision.initialCorruptCheck : decision.kind));
    assert.deepEqual(checks, [false, true, true]);
  });

  it('also skips the check at the next start if it failed, for example for lack of memory', () => {
    const again: MemberView = { ...large, etcd: { kind: 'at-gate', sinceMs: NOW_MS, failedStarts: 1 } };
    const checks = [large, ordinary]
      .map((first) => decisionAfter(first, again, again))
      .map(
        (decision) => decision?.kind === 'resume' && [decision.initialCorruptCheck, decision.defragFromBytes],
      );
    assert.deepEqual(checks, [
      [false, undefined],
      [true, undefined],
    ]);
  });

  it('skips the hash comparison of a large database when its member becomes the leader', () => {
    assert.equal(decisionAfter(large, following, aLeadingView())?.kind, 'settled');
    assert.equal(decisionAfter(large, aLeadingView())?.kind, 'settled');
    assert.equal(decisionAfter(small, following, aLeadingView())?.kind, 'compare-hashes');
    assert.equal(decisionAfter(large, following, ordinary, aLeadingView())?.kind, 'compare-hashes');
  });

  it('still compares hashes if the voters have changed or etcd raises CORRUPT', () => {
    const fewer = { ...following, voters: aQuorum([aMember(0), aMember(1)]) };
    assert.equal(decisionAfter(large, fewer, following, aLeadingView())?.kind, 'compare-hashes');
    const corrupt = aLeadingView({}, { errors: ['alarm:CORRUPT'] });
    assert.equal(decisionAfter(large, following, corrupt)?.kind, 'compare-hashes');
  });
});

describe('a member that received a snapshot after a start that defragments', () => {
  const start = aStart(8e9);
  const running = (dbSizeBytes: number, leaderId = memberId(0), { volume } = start): MemberView => ({
    ...aLeadingView({}, { leaderId, dbSizeBytes, dbSizeInUseBytes: 1e8 }),
    volume,
  });
  const [fragmented, tight] = [running(8e9), running(1e8)];
  const busy: MemberView = { ...fragmented, etcd: { kind: 'unresponsive' } };
  const stepsOf = (...views: readonly MemberView[]): readonly string[] =>
    turnsOn(views).map(
      ({ decision, history }) => `${decision.kind}${history.startDefrag ? ', not ready' : ''}`,
    );

  it('is defragmented once more before its Pod is ready', () => {
    const [resume, defragment] = ['resume, not ready', 'defragment, not ready'];
    assert.deepEqual(stepsOf(start, fragmented, busy, tight), [
      resume,
      defragment,
      'wait, not ready',
      'settled',
    ]);
    assert.deepEqual(stepsOf(start, tight, fragmented), [resume, 'settled', 'settled']);
  });

  it('becomes ready even if that reclaims nothing', () => {
    assert.deepEqual(stepsOf(start, fragmented, fragmented).at(-1), 'settled');
  });

  it('is not defragmented if it is the leader, lacks space for a copy, or had an ordinary start', () => {
    const space = { sizeBytes: 9e9, freeBytes: 9e7, leftBytes: 9e7, databaseBytes: 8e9 };
    const full = { ...start, volume: { ...dataVolume(), ...{ space } } };
    assert.notEqual(decisionAfter(start, running(8e9, memberId(1)))?.reason, 'DefragBeforeReady');
    assert.notEqual(decisionAfter(start, running(8e9, memberId(0), full))?.reason, 'DefragBeforeReady');
    assert.deepEqual(stepsOf(aStart(8e9, anIntent()), fragmented), ['resume', 'settled']);
  });
});
