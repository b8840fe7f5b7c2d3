import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import {
  decideLeave,
  LEAVE_UNSEEN_MAX_MS,
  leaveBudgetMs,
} from '../../../../src/agent/decide/leave/decide-prestop-action.ts';
import type { LeaveVerdict, LeaveView } from '../../../../src/agent/decide/leave/prestop-decision-types.ts';
import { LEAVE_TURN_MAX_MS } from '../../../../src/agent/decide/leave/scale-down.ts';
import { TIMEOUTS_MS } from '../../../../src/agent/decide/timeouts.ts';
import type { LocalEtcd } from '../../../../src/model/local-etcd-state.ts';
import type { EtcdId } from '../../../../src/model/member.ts';
import type { PeerContact } from '../../../../src/model/member-list-query-result.ts';
import type { Volume } from '../../../../src/model/member-volume-state.ts';
import { aLeaveView, LEAVE_BUDGET_MS, ledBy } from '../../../support/leave-view-fixture.ts';
import {
  AT_GATE,
  aMember,
  anIntent,
  aSelf,
  dataVolume,
  emptyVolume,
  id,
  memberId,
  NOW_MS,
  running,
  STARTING,
} from '../../../support/member-view-fixture.ts';
import { EPHEMERAL_LEAVE_CASES } from '../startup/ephemeral-cases.ts';
import { leaveCases } from './leave-table.ts';
import { MIGRATION_LEAVE_CASES } from './migration-leave-cases.ts';

const REFUSES: PeerContact = { kind: 'refuses' };

describe('the decision table of the preStop hook', () => {
  for (const { behaviour, view, expected } of [
    ...leaveCases(),
    ...MIGRATION_LEAVE_CASES,
    ...EPHEMERAL_LEAVE_CASES,
  ]) {
    it(`${behaviour}: ${expected}`, () => {
      const verdict = decideLeave(view);
      assert.equal(summarize(verdict), expected);
      assert.match(verdict.message, /\.$/, 'the message is a full sentence');
    });
  }
});

describe('a removal', () => {
  it('names only this member and is sent to the leader', () => {
    const verdict = decideLeave(aLeaveView());
    assert.ok(verdict.kind === 'leave');
    assert.equal(verdict.memberId, memberId(2));
    assert.equal(verdict.voterUrl, aMember(0).clientUrls[0]);
  });

  it('is sent to the remaining voters if the leader does not accept it in time (etcd-io/etcd#14523)', () => {
    const { leaderAgrees, voterAgrees } = TIMEOUTS_MS;
    const late = (turn: number): string => {
      const leavingSinceMs = NOW_MS - leaderAgrees - turn * voterAgrees;
      const self = { self: aSelf({ ordinal: 3 }), etcd: running({ memberId: memberId(3) }) };
      const voters = ledBy(0, [aMember(0), aMember(1), aMember(2), aMember(3)]);
      const verdict = decideLeave(aLeaveView({ ...self, leavingSinceMs, intent: scaledTo(2), voters }));
      assert.ok(verdict.kind === 'leave');
      return verdict.voterUrl;
    };
    const [leader, other] = [aMember(0).clientUrls[0], aMember(1).clientUrls[0]];
    assert.deepEqual([late(-1), late(0), late(1), late(2)], [leader, other, leader, other]);
  });

  it('from 2 to 1 members waits while the remaining voter does not respond', () => {
    const voters = ledBy(2, [aMember(0, { contact: REFUSES }), aMember(2)]);
    const verdict = decideLeave(aLeaveView({ intent: scaledTo(1), voters }));
    assert.equal(summarize(verdict), 'look-again QuorumAtRisk');
    assert.match(verdict.message, /\b0 of the 1 .* needs 1\b/);
  });

  it('from 5 to 4 members needs only a majority of the remaining voters', () => {
    const down = aMember(1, { contact: REFUSES });
    const voters = ledBy(0, [aMember(0), down, aMember(2), aMember(3), aMember(4)]);
    const view = { self: aSelf({ ordinal: 4 }), etcd: running({ memberId: memberId(4) }) };
    assert.equal(
      summarize(decideLeave(aLeaveView({ ...view, intent: scaledTo(4), voters }))),
      'leave ScaledAway',
    );
  });

  for (const [who, leaving] of [
    ['the last voter', [aMember(2)]],
    ['each of the last two voters', [aMember(2), aMember(3)]],
  ] as const) {
    it(`of ${who} waits until a remaining member is a voter, and reports why`, () => {
      const learning = [aMember(0, { isLearner: true }), ...leaving];
      const verdict = decideLeave(aLeaveView({ intent: scaledTo(1), voters: ledBy(2, learning) }));
      assert.equal(summarize(verdict), 'look-again LastVoter');
      assert.match(verdict.message, /remaining member is not a voter/);
      const promoted = ledBy(0, [aMember(0), aMember(2)]);
      assert.equal(
        summarize(decideLeave(aLeaveView({ intent: scaledTo(1), voters: promoted }))),
        'leave ScaledAway',
      );
    });
  }

  it('waits one turn for each higher ordinal that is also leaving', () => {
    const voters = ledBy(0, [aMember(0), aMember(1), aMember(2), aMember(3), aMember(4)]);
    const after = (waitedMs: number): string =>
      summarize(decideLeave(aLeaveView({ voters, nowMs: NOW_MS + waitedMs })));
    assert.equal(after(2 * LEAVE_TURN_MAX_MS - 1), 'look-again LeaveTurn');
    assert.equal(after(2 * LEAVE_TURN_MAX_MS), 'leave ScaledAway');
  });

  it('does not wait for a member that has no ordinal in this StatefulSet', () => {
    const stranger = aMember(3, { name: 'default', peerUrls: [] });
    const voters = ledBy(0, [aMember(0), aMember(1), aMember(2), stranger]);
    assert.equal(summarize(decideLeave(aLeaveView({ voters }))), 'leave ScaledAway');
  });
});

describe('the hook of a member that a scale-down removes while its etcd is not running', () => {
  const later = { nowMs: NOW_MS + LEAVE_UNSEEN_MAX_MS };
  const at = (etcd: LocalEtcd, volume: Volume): string =>
    summarize(decideLeave(aLeaveView({ ...later, etcd, volume, voters: { kind: 'unasked' } })));

  it('waits if the data is about to be started, because its vote may be needed', () => {
    assert.equal(at(AT_GATE, dataVolume()), 'look-again EtcdNotRunning');
    assert.equal(at(STARTING, dataVolume()), 'look-again EtcdNotRunning');
  });

  it('does not wait if there is no data, or only the data of a removed member', () => {
    for (const volume of [emptyVolume(), dataVolume({ removedMember: memberId(1) })]) {
      assert.equal(at(AT_GATE, volume), 'stay EtcdNotRunning');
      assert.equal(at(STARTING, volume), 'stay EtcdNotRunning');
    }
  });

  it('checks the other members after a removal request, because etcd can exit before it responds', () => {
    const view = {
      ...later,
      etcd: { kind: 'absent' },
      volume: dataVolume(),
      leavingSinceMs: NOW_MS,
    } as const;
    const without = ledBy(0, [aMember(0), aMember(2)]);
    const gone = decideLeave(aLeaveView({ ...view, voters: without }));
    assert.ok(gone.kind === 'already-gone');
    assert.deepEqual([gone.memberId, gone.leaderUrl], [memberId(1), aMember(0).clientUrls[0]]);
    const listed = ledBy(0, [aMember(0), aMember(1)]);
    assert.equal(summarize(decideLeave(aLeaveView({ ...view, voters: listed }))), 'leave ScaledAway');
  });
});

describe('the time budget of a preStop hook', () => {
  it('is the grace period minus the time etcd needs to stop, or half of a very short period', () => {
    assert.deepEqual([60_000, 30_000, 2_000].map(leaveBudgetMs), [58_000, 28_000, 1_000]);
  });

  it('ends with a message that names the size that brings the member back', () => {
    const { message } = decideLeave(aLeaveView({ nowMs: NOW_MS + LEAVE_BUDGET_MS }));
    assert.match(message, /\b3 or more/);
  });
});

describe('the next leader', () => {
  const members = [aMember(0), aMember(1), aMember(2)];

  it('is the most caught-up voter that stays', () => {
    assert.equal(successorOf({ voters: ledBy(2, members), raftIndexes: progress(90n, 91n) }), memberId(1));
    assert.equal(successorOf({ voters: ledBy(2, members), raftIndexes: progress(91n, 90n) }), memberId(0));
  });

  it('is the voter that the most others can reach, among those that serve clients', () => {
    const view = { voters: ledBy(2, members), raftIndexes: progress(91n, 90n) };
    const failing = (...counts: number[]) => ({ ...view, failedCallers: new Map(counts.entries()) });
    assert.equal(successorOf(failing(1, 0)), memberId(1));
    assert.equal(successorOf(failing(2, 1)), memberId(1));
    assert.equal(successorOf(failing(1, 1)), memberId(0));
    assert.equal(successorOf({ ...failing(1, 0), raftIndexes: new Map([[memberId(0), 91n]]) }), memberId(0));
  });

  it('is chosen correctly among indexes that do not fit in a number', () => {
    const huge = 2n ** 63n;
    const raftIndexes = progress(huge, huge + 1n);
    assert.equal(successorOf({ voters: ledBy(2, members), raftIndexes }), memberId(1));
  });

  it('is the lowest ordinal among equals', () => {
    const voters = ledBy(2, [aMember(2), aMember(1), aMember(0)]);
    assert.equal(successorOf({ voters, raftIndexes: progress(90n, 90n) }), memberId(0));
  });

  it('is a voter with a known index rather than a voter with an unknown index', () => {
    const raftIndexes = new Map([[memberId(1), 0n]]);
    assert.equal(successorOf({ voters: ledBy(2, members), raftIndexes }), memberId(1));
  });

  it('is a member with an ordinal rather than a member without one', () => {
    const stranger = aMember(3, { id: id('b3'), name: 'default', peerUrls: ['http://elsewhere:2380'] });
    assert.equal(successorOf({ voters: ledBy(2, [stranger, aMember(1), aMember(2)]) }), memberId(1));
    assert.equal(successorOf({ voters: ledBy(2, [aMember(1), stranger, aMember(2)]) }), memberId(1));
  });

  it('is never a learner', () => {
    const learner = aMember(0, { isLearner: true });
    assert.equal(successorOf({ voters: ledBy(2, [learner, aMember(1), aMember(2)]) }), memberId(1));
  });

  it('is never a member that is also leaving', () => {
    const voters = ledBy(2, [aMember(3), aMember(1), aMember(2)]);
    const nowMs = NOW_MS + LEAVE_TURN_MAX_MS;
    const raftIndexes = new Map([
      [memberId(1), 1n],
      [memberId(3), 999n],
    ]);
    assert.equal(successorOf({ voters, nowMs, raftIndexes }), memberId(1));
  });

  it('must have its client port open before a leaving leader transfers leadership', () => {
    const verdict = decideLeave(aLeaveView({ voters: ledBy(2, members), raftIndexes: new Map() }));
    assert.equal(summarize(verdict), 'look-again LeadingStill');
    const restarted = aLeaveView({ intent: scaledTo(3), voters: ledBy(2, members), raftIndexes: new Map() });
    assert.equal(decideLeave(restarted).kind, 'move-leader');
  });

  it('is requested only once at a restart, so that two stopping Pods do not trade leadership', () => {
    const view = aLeaveView({ intent: scaledTo(3), voters: ledBy(2, members), handedOver: true });
    assert.equal(summarize(decideLeave(view)), 'stay StillWanted');
  });

  it('is a member that stays, also at a restart', () => {
    const voters = ledBy(2, [aMember(3), aMember(1), aMember(2)]);
    const raftIndexes = new Map([[memberId(3), 999n]]);
    assert.equal(successorOf({ voters, intent: scaledTo(3), raftIndexes }), memberId(1));
  });

  it('does not exist if only leaving members respond', () => {
    const nowMs = NOW_MS + LEAVE_TURN_MAX_MS;
    const voters = ledBy(2, [aMember(1, { contact: REFUSES }), aMember(2), aMember(3), aMember(4)]);
    const early = decideLeave(aLeaveView({ voters, calledAtMs: nowMs, nowMs }));
    assert.equal(summarize(early), 'look-again LeaveTurn');
    const late = decideLeave(aLeaveView({ voters, nowMs: NOW_MS + 2 * LEAVE_TURN_MAX_MS }));
    assert.equal(summarize(late), 'look-again LeadingStill');
  });

  function successorOf(fields: Partial<LeaveView>): EtcdId | undefined {
    const verdict = decideLeave(aLeaveView(fields));
    return verdict.kind === 'move-leader' ? verdict.target : undefined;
  }

  function progress(first: bigint, second: bigint): ReadonlyMap<EtcdId, bigint> {
    return new Map([
      [memberId(0), first],
      [memberId(1), second],
    ]);
  }
});

function scaledTo(replicas: number): LeaveView['intent'] {
  return anIntent({ replicas, ownPod: { uid: 'pod-1', deleting: true } });
}

function summarize(verdict: LeaveVerdict): string {
  return `${verdict.kind} ${verdict.reason}`;
}

describe('a leader that restarts and finds no successor', () => {
  const etcd = running({ memberId: memberId(2), leaderId: memberId(2) });
  const decide = (fields: Partial<LeaveView>) =>
    summarize(decideLeave(aLeaveView({ intent: scaledTo(3), etcd, ...fields })));
  const withPeers = (contact: PeerContact) =>
    ledBy(2, [aMember(0, { contact }), aMember(1, { contact }), aMember(2)]);

  for (const [cause, voters] of [
    ['the member list times out', { kind: 'silent', why: 'no answer in time' }],
    ['the other voters respond late', withPeers({ kind: 'silent' })],
    ['a DNS lookup fails', withPeers({ kind: 'unresolved' })],
  ] as const) {
    it(`checks again for two seconds if ${cause}`, () => {
      assert.equal(decide({ voters, nowMs: NOW_MS + 1_999 }), 'look-again StillWanted');
      assert.equal(decide({ voters, nowMs: NOW_MS + 2_000 }), 'stay StillWanted');
      assert.equal(decide({ voters, handedOver: true }), 'stay StillWanted');
    });
  }

  it('does not wait if the other voters have stopped, or if there are none', () => {
    assert.equal(decide({ voters: withPeers(REFUSES) }), 'stay StillWanted');
    assert.equal(decide({ voters: ledBy(2, [aMember(2)]) }), 'stay StillWanted');
  });
});
