import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { decide } from '../../../../src/agent/decide/decide.ts';
import { decideLeave } from '../../../../src/agent/decide/leave/decide-prestop-action.ts';
import { planNextQueries } from '../../../../src/agent/decide/plan-next-queries.ts';
import { peerUrlOf } from '../../../../src/model/member-names-and-urls.ts';
import { aLeaveView, ledBy } from '../../../support/leave-view-fixture.ts';
import {
  aMember,
  anAnsweringAgent,
  anIntent,
  aQuorum,
  aSibling,
  memberId,
  NAMES,
} from '../../../support/member-view-fixture.ts';
import { describeCases, kindAndReasonOf } from '../decision-case.ts';
import { aLeaderWithMember, aMislistedVoter, PEER_URL_CASES, PLAIN_URL } from './correct-peer-url-cases.ts';
import { aLearner } from './promotion-cases.ts';

describeCases('a peer URL that is not the member’s own', PEER_URL_CASES);

describe('a correction', () => {
  it('changes only the URL of this member, and is sent to the leader', () => {
    const decision = decide(aMislistedVoter());
    assert.ok(decision.kind === 'correct-peer-url');
    assert.equal(decision.memberId, memberId(1));
    assert.equal(decision.peerUrl, peerUrlOf(NAMES, 1));
    assert.equal(decision.leaderUrl, aMember(0).clientUrls[0]);
    assert.match(decision.message, /from http:\/\/localhost:2380 /);
  });

  it('names the member that already has the URL', () => {
    const voters = aQuorum([
      aMember(0, { peerUrls: [peerUrlOf(NAMES, 1)] }),
      aMember(1, { peerUrls: [PLAIN_URL] }),
    ]);
    assert.match(decide(aMislistedVoter({}, { voters })).message, /member a0\b/);
  });

  it('adds only the DNS lookup to the usual queries of a voter', () => {
    const settled = planNextQueries(aMislistedVoter({}), false);
    assert.equal(settled.ownName, false);
    assert.deepEqual(planNextQueries(aMislistedVoter(), false), { ...settled, ownName: true });
    assert.equal(planNextQueries(aMislistedVoter(), true).ownName, true);
  });
});

describe('a member whose URL does not belong to this cluster', () => {
  it('is never removed by housekeeping, whatever its name is', () => {
    for (const name of ['demo-2', 'default', '']) {
      const voter = aMember(2, { name, peerUrls: [PLAIN_URL], contact: { kind: 'unresolved' } });
      for (const member of [voter, { ...voter, isLearner: true }]) {
        assert.notEqual(decide(aLeaderWithMember(member)).kind, 'remove-orphan', JSON.stringify(member));
      }
    }
  });

  it('counts as a voter that can reach a learner, based on its Pod name', () => {
    const { voters } = aLearner();
    assert.ok(voters.kind === 'linearizable');
    const members = [aMember(0, { peerUrls: [PLAIN_URL] }), aMember(1, { isLearner: true })];
    const view = aLearner({ intent: anIntent({ replicas: 2 }), voters: { ...voters, members } });
    assert.equal(kindAndReasonOf(decide(view)), 'promote-self CaughtUp');
  });

  it('does not make a learner delay its promotion', () => {
    const { voters } = aLearner();
    assert.ok(voters.kind === 'linearizable');
    const members = [aMember(0), aMember(1, { isLearner: true }), aMember(2, { peerUrls: [PLAIN_URL] })];
    const siblings = [aSibling(0, { agent: anAnsweringAgent() }), aSibling(2)];
    const view = aLearner({ siblings, voters: { ...voters, members } });
    assert.equal(kindAndReasonOf(decide(view)), 'promote-self CaughtUp');
  });

  it('leaves in the order of its Pod, and does not become leader if a scale-down removes it', () => {
    const adopted = aMember(3, { peerUrls: [PLAIN_URL] });
    const turn = decideLeave(aLeaveView({ voters: ledBy(0, [aMember(0), aMember(1), aMember(2), adopted]) }));
    assert.equal(turn.reason, 'LeaveTurn');
    const alone = decideLeave(
      aLeaveView({
        voters: ledBy(2, [aMember(2), adopted]),
        intent: anIntent({ replicas: 2, ownPod: { uid: 'pod-1', deleting: true } }),
      }),
    );
    assert.equal(alone.kind, 'look-again');
  });
});
