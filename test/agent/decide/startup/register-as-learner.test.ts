import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { decide } from '../../../../src/agent/decide/decide.ts';
import { TIMEOUTS_MS } from '../../../../src/agent/decide/timeouts.ts';
import type { DecisionHistory } from '../../../../src/model/agent-observed-state.ts';
import { peerUrlOf } from '../../../../src/model/member-names-and-urls.ts';
import {
  aHistory,
  aMember,
  aMemberView,
  anAnsweringAgent,
  anIntent,
  anUnstartedLearner,
  aQuorum,
  aSelf,
  aSibling,
  CLUSTER,
  memberId,
  NAMES,
  NOW_MS,
} from '../../../support/member-view-fixture.ts';
import { describeCases, kindAndReasonOf } from '../decision-case.ts';
import { LEARNER_LIMIT_CASES } from './learner-limit-cases.ts';
import { aNewcomer, REGISTRATION_CASES } from './register-as-learner-cases.ts';

describeCases('an empty volume that joins', REGISTRATION_CASES);
describeCases('an empty volume that joins a cluster with a learner', LEARNER_LIMIT_CASES);

describe('a registration', () => {
  it('has the member’s peer URL and is sent to the leader', () => {
    const voters = aQuorum([aMember(0), aMember(2)], {
      leader: { id: memberId(2), clientUrl: 'http://leader:2379', raftIndex: 9n, raftTerm: 3n },
    });
    const decision = decide(aNewcomer({ voters }));
    assert.ok(decision.kind === 'join-as-learner');
    assert.equal(decision.peerUrl, peerUrlOf(NAMES, 1));
    assert.equal(decision.voterUrl, 'http://leader:2379');
  });

  it('is announced first, unless the status already showed that this member is joining (F25)', () => {
    const announced = (history: ReturnType<typeof aHistory>): boolean => {
      const decision = decide(aNewcomer({ history }));
      assert.ok(decision.kind === 'join-as-learner');
      return decision.unannounced === true;
    };
    assert.equal(announced(aHistory('gated')), true);
    assert.equal(announced(aHistory('joining')), false);
  });

  it('is sent to each voter in turn if the leader does not accept it in time (etcd-io/etcd#14523)', () => {
    const silent = aMember(4, { contact: { kind: 'silent' } });
    const voters = aQuorum([aMember(0), aMember(2), aMember(3), silent]);
    const asked = (askedMs: number): string => {
      const decision = decide(aNewcomer({ voters, history: registeringFor(askedMs) }));
      assert.ok(decision.kind === 'join-as-learner');
      return `${decision.reason} ${decision.voterUrl}`;
    };
    const { leaderAgrees, voterAgrees } = TIMEOUTS_MS;
    const urlOf = (ordinal: number): string => aMember(ordinal).clientUrls[0] ?? '';
    assert.equal(asked(leaderAgrees - 1), `NotListed ${urlOf(0)}`);
    assert.deepEqual(
      [0, 1, 2, 3].map((turn) => asked(leaderAgrees + turn * voterAgrees)),
      [2, 3, 0, 2].map((ordinal) => `LeaderDisagrees ${urlOf(ordinal)}`),
    );
  });

  it('is always sent to the leader if no other voter responds', () => {
    const voters = aQuorum([aMember(0), aMember(2, { contact: { kind: 'refuses' } })]);
    const decision = decide(
      aNewcomer({ voters, history: registeringFor(TIMEOUTS_MS.leaderAgrees + TIMEOUTS_MS.voterAgrees) }),
    );
    assert.ok(decision.kind === 'join-as-learner');
    assert.equal(decision.voterUrl, aMember(0).clientUrls[0]);
    assert.equal(decision.reason, 'NotListed');
  });

  it('waits one timeout for each lower sibling', () => {
    const view = (waitedMs: number) =>
      aNewcomer({
        self: aSelf({ ordinal: 3 }),
        intent: anIntent({ replicas: 5 }),
        voters: aQuorum([aMember(0)]),
        siblings: [
          aSibling(1, { agent: anAnsweringAgent({ stage: 'joining' }) }),
          aSibling(2, { agent: anAnsweringAgent({ stage: 'joining' }) }),
        ],
        history: aHistory('joining', waitedMs),
      });
    assert.equal(kindAndReasonOf(decide(view(2 * TIMEOUTS_MS.joinTurn - 1))), 'wait JoinTurn');
    assert.equal(kindAndReasonOf(decide(view(2 * TIMEOUTS_MS.joinTurn))), 'join-as-learner NotListed');
  });

  it('restarts its timeout if the stage was left in between', () => {
    const siblings = [aSibling(0, { agent: anAnsweringAgent({ stage: 'joining' }) })];
    const view = aNewcomer({ voters: aQuorum([aMember(2)]), siblings, history: aHistory('gated', 60_000) });
    assert.equal(kindAndReasonOf(decide(view)), 'wait JoinTurn');
  });

  it('is recorded in the marker when it appears in the member list', () => {
    const voters = aQuorum([aMember(0), anUnstartedLearner(1), aMember(2)]);
    const decision = decide(aNewcomer({ voters }));
    assert.ok(decision.kind === 'write-marker');
    assert.deepEqual(decision.marker, {
      clusterUid: 'uid-1',
      generation: 1,
      maxLearners: 8,
      clusterId: CLUSTER,
      intent: { kind: 'join', memberId: memberId(1) },
      copied: { memberId: memberId(1), index: '100' },
      released: false,
    });
    assert.equal(decision.stage, 'registered');
  });
});

function registeringFor(askedMs: number): DecisionHistory {
  return aHistory('joining', askedMs, { requestingSinceMs: NOW_MS - askedMs });
}

describe('an identity lost with its volume', () => {
  it('is removed through the leader, by the ID that is listed', () => {
    const decision = decide(
      aMemberView({
        voters: aQuorum([aMember(0), aMember(1, { contact: { kind: 'refuses' } }), aMember(2)]),
      }),
    );
    assert.ok(decision.kind === 'remove-lost-identity');
    assert.equal(decision.memberId, memberId(1));
    assert.equal(decision.leaderUrl, aMember(0).clientUrls[0]);
  });
});
