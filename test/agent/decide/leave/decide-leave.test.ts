import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import {
  decideLeave,
  LEAVE_UNSEEN_MAX_MS,
  leaveBudgetMs,
} from '../../../../src/agent/decide/leave/decide-leave.ts';
import { LEAVE_TURN_MAX_MS } from '../../../../src/agent/decide/leave/departure.ts';
import type { LeaveVerdict, LeaveView } from '../../../../src/agent/decide/leave/leave-verdict.ts';
import { PATIENCE_MS } from '../../../../src/agent/decide/patience.ts';
import type { LocalEtcd } from '../../../../src/model/local-etcd.ts';
import type { EtcdId } from '../../../../src/model/member.ts';
import type { Volume } from '../../../../src/model/volume.ts';
import type { PeerContact } from '../../../../src/model/voters-report.ts';
import { aLeaveView, LEAVE_BUDGET_MS, ledBy } from '../../../support/a-leave-view.ts';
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
} from '../../../support/a-member-view.ts';
import { leaveCases } from './leave-table.ts';

const REFUSES: PeerContact = { kind: 'refuses' };

describe('the table of leaving', () => {
  for (const { behaviour, view, expected } of leaveCases()) {
    it(`${behaviour}: ${expected}`, () => {
      const verdict = decideLeave(view);
      assert.equal(wordsOf(verdict), expected);
      assert.match(verdict.message, /\.$/, 'a verdict says in a sentence what was seen');
    });
  }
});

describe('a removal', () => {
  it('names this member alone and goes to the leader', () => {
    const verdict = decideLeave(aLeaveView());
    assert.ok(verdict.kind === 'leave');
    assert.equal(verdict.memberId, memberId(2));
    assert.equal(verdict.voterUrl, aMember(0).clientUrls[0]);
  });

  it('goes to the voters that stay once the leader has not agreed for long (etcd-io/etcd#14523)', () => {
    const { leaderAgrees, voterAgrees } = PATIENCE_MS;
    const late = (turn: number): string => {
      const leavingSinceMs = NOW_MS - leaderAgrees - turn * voterAgrees;
      const self = { self: aSelf({ ordinal: 3 }), etcd: running({ memberId: memberId(3) }) };
      const voters = ledBy(0, [aMember(0), aMember(1), aMember(2), aMember(3)]);
      const verdict = decideLeave(aLeaveView({ ...self, leavingSinceMs, intent: wanting(2), voters }));
      assert.ok(verdict.kind === 'leave');
      return verdict.voterUrl;
    };
    const [leader, other] = [aMember(0).clientUrls[0], aMember(1).clientUrls[0]];
    assert.deepEqual([late(-1), late(0), late(1), late(2)], [leader, other, leader, other]);
  });

  it('of 2→1 is refused while the voter that stays does not answer', () => {
    const voters = ledBy(2, [aMember(0, { contact: REFUSES }), aMember(2)]);
    const verdict = decideLeave(aLeaveView({ intent: wanting(1), voters }));
    assert.equal(wordsOf(verdict), 'look-again QuorumAtRisk');
    assert.match(verdict.message, /Only 0 of the 1 voters that stay answer and 1 must/);
  });

  it('of 5→4 needs only a majority of those that stay', () => {
    const down = aMember(1, { contact: REFUSES });
    const voters = ledBy(0, [aMember(0), down, aMember(2), aMember(3), aMember(4)]);
    const view = { self: aSelf({ ordinal: 4 }), etcd: running({ memberId: memberId(4) }) };
    assert.equal(
      wordsOf(decideLeave(aLeaveView({ ...view, intent: wanting(4), voters }))),
      'leave ScaledAway',
    );
  });

  for (const [who, leaving] of [
    ['the last voter', [aMember(2)]],
    ['each of the last two voters', [aMember(2), aMember(3)]],
  ] as const) {
    it(`of ${who} waits until one that stays votes, and is told so`, () => {
      const learning = [aMember(0, { isLearner: true }), ...leaving];
      const verdict = decideLeave(aLeaveView({ intent: wanting(1), voters: ledBy(2, learning) }));
      assert.equal(wordsOf(verdict), 'look-again LastVoter');
      assert.match(verdict.message, /The member that stays is no voter yet/);
      const promoted = ledBy(0, [aMember(0), aMember(2)]);
      assert.equal(
        wordsOf(decideLeave(aLeaveView({ intent: wanting(1), voters: promoted }))),
        'leave ScaledAway',
      );
    });
  }

  it('waits one turn for each higher member that leaves too', () => {
    const voters = ledBy(0, [aMember(0), aMember(1), aMember(2), aMember(3), aMember(4)]);
    const after = (waitedMs: number): string =>
      wordsOf(decideLeave(aLeaveView({ voters, nowMs: NOW_MS + waitedMs })));
    assert.equal(after(2 * LEAVE_TURN_MAX_MS - 1), 'look-again LeaveTurn');
    assert.equal(after(2 * LEAVE_TURN_MAX_MS), 'leave ScaledAway');
  });

  it('waits for no member that is no ordinal of this set', () => {
    const stranger = aMember(3, { name: 'default', peerUrls: [] });
    const voters = ledBy(0, [aMember(0), aMember(1), aMember(2), stranger]);
    assert.equal(wordsOf(decideLeave(aLeaveView({ voters }))), 'leave ScaledAway');
  });
});

describe('a member that is scaled away while its etcd does not run', () => {
  const later = { nowMs: NOW_MS + LEAVE_UNSEEN_MAX_MS };
  const at = (etcd: LocalEtcd, volume: Volume): string =>
    wordsOf(decideLeave(aLeaveView({ ...later, etcd, volume, voters: { kind: 'unasked' } })));

  it('is waited for where its data is about to be started: its vote may be needed', () => {
    assert.equal(at(AT_GATE, dataVolume()), 'look-again EtcdNotRunning');
    assert.equal(at(STARTING, dataVolume()), 'look-again EtcdNotRunning');
  });

  it('is not waited for where there is no data, or only that of a member that was removed', () => {
    for (const volume of [emptyVolume(), dataVolume({ removedMember: memberId(1) })]) {
      assert.equal(at(AT_GATE, volume), 'stay EtcdNotRunning');
      assert.equal(at(STARTING, volume), 'stay EtcdNotRunning');
    }
  });

  it('is looked up with the others once it has asked to be removed: the answer may be lost, and etcd ends', () => {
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
    assert.equal(wordsOf(decideLeave(aLeaveView({ ...view, voters: listed }))), 'leave ScaledAway');
  });
});

describe('the time of a preStop hook', () => {
  it('is all of the grace period but what etcd needs to stop, and half of a very short one', () => {
    assert.deepEqual([60_000, 30_000, 2_000].map(leaveBudgetMs), [58_000, 28_000, 1_000]);
  });

  it('ends with a word about what becomes of the member', () => {
    const { message } = decideLeave(aLeaveView({ nowMs: NOW_MS + LEAVE_BUDGET_MS }));
    assert.match(message, /only size 3 or more brings it back/);
  });
});

describe('the next leader', () => {
  const members = [aMember(0), aMember(1), aMember(2)];

  it('is the most caught-up voter that stays', () => {
    assert.equal(successorOf({ voters: ledBy(2, members), raftIndexes: progress(90n, 91n) }), memberId(1));
    assert.equal(successorOf({ voters: ledBy(2, members), raftIndexes: progress(91n, 90n) }), memberId(0));
  });

  it('is found among indexes no number can hold', () => {
    const huge = 2n ** 63n;
    const raftIndexes = progress(huge, huge + 1n);
    assert.equal(successorOf({ voters: ledBy(2, members), raftIndexes }), memberId(1));
  });

  it('is the lowest ordinal among equals', () => {
    const voters = ledBy(2, [aMember(2), aMember(1), aMember(0)]);
    assert.equal(successorOf({ voters, raftIndexes: progress(90n, 90n) }), memberId(0));
  });

  it('is the one whose progress is known before one whose progress is not', () => {
    const raftIndexes = new Map([[memberId(1), 0n]]);
    assert.equal(successorOf({ voters: ledBy(2, members), raftIndexes }), memberId(1));
  });

  it('is a known ordinal before a stranger', () => {
    const stranger = aMember(3, { id: id('b3'), name: 'default', peerUrls: ['http://elsewhere:2380'] });
    assert.equal(successorOf({ voters: ledBy(2, [stranger, aMember(1), aMember(2)]) }), memberId(1));
    assert.equal(successorOf({ voters: ledBy(2, [aMember(1), stranger, aMember(2)]) }), memberId(1));
  });

  it('is never a learner', () => {
    const learner = aMember(0, { isLearner: true });
    assert.equal(successorOf({ voters: ledBy(2, [learner, aMember(1), aMember(2)]) }), memberId(1));
  });

  it('never leaves as well', () => {
    const voters = ledBy(2, [aMember(3), aMember(1), aMember(2)]);
    const nowMs = NOW_MS + LEAVE_TURN_MAX_MS;
    const raftIndexes = new Map([
      [memberId(1), 1n],
      [memberId(3), 999n],
    ]);
    assert.equal(successorOf({ voters, nowMs, raftIndexes }), memberId(1));
  });

  it('is waited for by one that leaves while its client port is shut, for it could remove nobody', () => {
    const verdict = decideLeave(aLeaveView({ voters: ledBy(2, members), raftIndexes: new Map() }));
    assert.equal(wordsOf(verdict), 'look-again LeadingStill');
    const restarted = aLeaveView({ intent: wanting(3), voters: ledBy(2, members), raftIndexes: new Map() });
    assert.equal(decideLeave(restarted).kind, 'move-leader');
  });

  it('is asked for once at a restart: two that stop together would hand over to and fro', () => {
    const view = aLeaveView({ intent: wanting(3), voters: ledBy(2, members), handedOver: true });
    assert.equal(wordsOf(decideLeave(view)), 'stay StillWanted');
  });

  it('stays itself, also at a restart', () => {
    const voters = ledBy(2, [aMember(3), aMember(1), aMember(2)]);
    const raftIndexes = new Map([[memberId(3), 999n]]);
    assert.equal(successorOf({ voters, intent: wanting(3), raftIndexes }), memberId(1));
  });

  it('is missing when only members that leave answer', () => {
    const nowMs = NOW_MS + LEAVE_TURN_MAX_MS;
    const voters = ledBy(2, [aMember(1, { contact: REFUSES }), aMember(2), aMember(3), aMember(4)]);
    const early = decideLeave(aLeaveView({ voters, calledAtMs: nowMs, nowMs }));
    assert.equal(wordsOf(early), 'look-again LeaveTurn');
    const late = decideLeave(aLeaveView({ voters, nowMs: NOW_MS + 2 * LEAVE_TURN_MAX_MS }));
    assert.equal(wordsOf(late), 'look-again LeadingStill');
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

function wanting(replicas: number): LeaveView['intent'] {
  return anIntent({ replicas, ownPod: { uid: 'pod-1', deleting: true } });
}

function wordsOf(verdict: LeaveVerdict): string {
  return `${verdict.kind} ${verdict.reason}`;
}
