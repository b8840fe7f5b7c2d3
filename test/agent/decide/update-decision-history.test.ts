import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { emptyHistory, updateHistory } from '../../../src/agent/decide/update-decision-history.ts';
import type { Decision } from '../../../src/model/agent-decision.ts';
import { waitedMs } from '../../../src/model/agent-observed-state.ts';
import {
  aHistory,
  aMember,
  aMemberView,
  anUnstartedLearner,
  aQuorum,
  memberId,
  NOW_MS,
  running,
} from '../../support/member-view-fixture.ts';

const JOINING: Decision = { kind: 'wait', stage: 'joining', reason: 'JoinTurn', message: 'Wait.' };

describe('the history', () => {
  it('starts empty, in the first stage, at the current time', () => {
    const history = emptyHistory(NOW_MS);
    assert.deepEqual([history.stage, history.stageSinceMs], ['gated', NOW_MS]);
    assert.equal(history.hashCheck.verdict, 'unknown');
  });

  it('records when the stage was entered', () => {
    const view = aMemberView({ history: aHistory('joining', 700) });
    assert.equal(waitedMs(view, 'joining'), 700);
    assert.equal(updateHistory(view, JOINING).stageSinceMs, NOW_MS - 700);
  });

  it('keeps the leadership and alarm times while etcd is unresponsive, but not if it is absent', () => {
    const history = aHistory('serving', 0, { leadingSinceMs: 1, corruptSinceMs: 2 });
    const after = (kind: 'unresponsive' | 'absent') => {
      const { leadingSinceMs, corruptSinceMs } = updateHistory(
        aMemberView({ history, etcd: { kind } }),
        JOINING,
      );
      return [leadingSinceMs, corruptSinceMs];
    };
    assert.deepEqual(after('unresponsive'), [1, 2]);
    assert.deepEqual(after('absent'), [null, null]);
  });

  it('clears the alarm time when the alarm is disarmed', () => {
    const history = aHistory('serving', 0, { corruptSinceMs: 2 });
    const view = aMemberView({ history, etcd: running({ errors: ['alarm:CORRUPT'] }) });
    assert.equal(updateHistory(view, JOINING).corruptSinceMs, 2);
    assert.equal(updateHistory(view, { ...JOINING, kind: 'disarm-corrupt-alarm' }).corruptSinceMs, null);
  });

  it('restarts the stage time when the stage changes', () => {
    const view = aMemberView({ history: aHistory('gated', 700) });
    assert.equal(waitedMs(view, 'joining'), 0);
    assert.equal(updateHistory(view, JOINING).stageSinceMs, NOW_MS);
  });

  it('records since when registration has been requested, until another decision is made', () => {
    const join: Decision = { ...JOINING, kind: 'join-as-learner', peerUrl: '', voterUrl: '' };
    const first = updateHistory(aMemberView(), join);
    assert.equal(first.requestingSinceMs, NOW_MS);
    const later = aMemberView({ nowMs: NOW_MS + 700, history: first });
    assert.equal(updateHistory(later, join).requestingSinceMs, NOW_MS);
    assert.equal(updateHistory(later, JOINING).requestingSinceMs, null);
  });

  it('records since when the local etcd has been the leader', () => {
    const leading = aMemberView({ etcd: running({ leaderId: memberId(1) }) });
    const first = updateHistory(leading, JOINING);
    assert.equal(first.leadingSinceMs, NOW_MS);
    const later = { nowMs: NOW_MS + 700, history: first };
    assert.equal(updateHistory({ ...leading, ...later }, JOINING).leadingSinceMs, NOW_MS);
    assert.equal(updateHistory(aMemberView({ etcd: running(), ...later }), JOINING).leadingSinceMs, null);
  });

  it('records when each unstarted member was first seen', () => {
    const idleSinceMs = new Map([[memberId(1), 17]]);
    const voters = aQuorum([aMember(0), anUnstartedLearner(1), anUnstartedLearner(2)]);
    const history = updateHistory(
      aMemberView({ voters, history: aHistory('gated', 0, { idleSinceMs }) }),
      JOINING,
    );
    assert.deepEqual(
      [...history.idleSinceMs],
      [
        [memberId(1), 17],
        [memberId(2), NOW_MS],
      ],
    );
  });

  it('records since when a learner has not responded, but only on the leader', () => {
    const down = { contact: { kind: 'refuses' } } as const;
    const voters = aQuorum([aMember(1), aMember(0, down), aMember(2, { isLearner: true, ...down })]);
    const leading = aMemberView({ voters, etcd: running({ leaderId: memberId(1) }) });
    assert.deepEqual([...updateHistory(leading, JOINING).idleSinceMs], [[memberId(2), NOW_MS]]);
    const following = aMemberView({ voters, etcd: running({ leaderId: memberId(0) }) });
    assert.equal(updateHistory(following, JOINING).idleSinceMs.size, 0);
  });

  it('forgets a member that has started or is no longer listed', () => {
    const idleSinceMs = new Map([
      [memberId(1), 17],
      [memberId(9), 17],
    ]);
    const voters = aQuorum([aMember(0), aMember(1)]);
    const history = updateHistory(
      aMemberView({ voters, history: aHistory('gated', 0, { idleSinceMs }) }),
      JOINING,
    );
    assert.equal(history.idleSinceMs.size, 0);
  });

  it('keeps the idle times while there is no member list', () => {
    const idleSinceMs = new Map([[memberId(1), 17]]);
    const view = aMemberView({
      voters: { kind: 'silent', why: 'no response' },
      history: aHistory('gated', 0, { idleSinceMs }),
    });
    assert.equal(updateHistory(view, JOINING).idleSinceMs, idleSinceMs);
  });

  it('keeps the result of the last hash comparison', () => {
    const hashCheck = { membershipKey: 'a0', verdict: 'equal', checkedAtMs: 5 } as const;
    const view = aMemberView({ history: aHistory('gated', 0, { hashCheck }) });
    assert.equal(updateHistory(view, JOINING).hashCheck, hashCheck);
  });
});
