import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { decide } from '../../../../src/agent/decide/decide.ts';
import { TIMEOUTS_MS } from '../../../../src/agent/decide/timeouts.ts';
import { tokenOf } from '../../../../src/model/cluster-formation-record.ts';
import { peerUrlOf } from '../../../../src/model/member-names-and-urls.ts';
import {
  aMember,
  anAnsweringAgent,
  anIntent,
  anUnstartedLearner,
  aSibling,
  formed,
  id,
  memberId,
  NAMES,
} from '../../../support/member-view-fixture.ts';
import { describeCases, kindAndReasonOf } from '../decision-case.ts';
import { aRegistered, FIRST_START_CASES } from './first-start-as-learner-cases.ts';

describeCases('a registered learner', FIRST_START_CASES);

describe('a first start', () => {
  it('names every listed member, including unstarted members and members without an ordinal', () => {
    const others = [
      aMember(0),
      anUnstartedLearner(1),
      aMember(3, { id: id('b3'), name: '', peerUrls: ['http://elsewhere:2380'] }),
      aMember(4, { id: id('b4'), name: 'stranger', peerUrls: ['http://farther:2380', 'http://x:2380'] }),
    ];
    const decision = decide(aRegistered(others));
    assert.ok(decision.kind === 'start-joined');
    assert.deepEqual(decision.initialCluster, [
      { name: 'demo-0', peerUrl: peerUrlOf(NAMES, 0) },
      { name: 'demo-1', peerUrl: peerUrlOf(NAMES, 1) },
      { name: 'b3', peerUrl: 'http://elsewhere:2380' },
      { name: 'stranger', peerUrl: 'http://farther:2380' },
      // etcd compares all peer URLs of a member, and merges the entries that have the same name.
      { name: 'stranger', peerUrl: 'http://x:2380' },
      { name: 'demo-2', peerUrl: peerUrlOf(NAMES, 2) },
    ]);
  });

  it('uses the registered ID, the record’s learner limit and the token of its generation', () => {
    const decision = decide(aRegistered([aMember(0)]));
    assert.ok(decision.kind === 'start-joined');
    assert.equal(decision.memberId, memberId(2));
    assert.equal(decision.maxLearners, 8);
    assert.equal(decision.token, tokenOf(formed(), 1));
  });

  it('is announced first, unless all desired members are listed (F25)', () => {
    const others = [aMember(0), aMember(1)];
    const announced = (fields: Parameters<typeof aRegistered>[2]): boolean => {
      const decision = decide(aRegistered(others, 0, fields));
      assert.ok(decision.kind === 'start-joined');
      return decision.unannounced === true;
    };
    assert.equal(announced({}), false);
    const siblings = [aSibling(0), aSibling(1), aSibling(3)];
    assert.equal(announced({ siblings, intent: anIntent({ replicas: 4 }) }), true);
    assert.equal(
      announced({ siblings, intent: anIntent({ replicas: 3 }) }),
      false,
      'ordinal 3 is beyond the desired size',
    );
  });

  it('waits one timeout for each lower learner', () => {
    const up = anAnsweringAgent({ stage: 'registered' });
    const view = (waitedMs: number) =>
      aRegistered([aMember(3), anUnstartedLearner(0), anUnstartedLearner(1)], waitedMs, {
        siblings: [aSibling(0, { agent: up }), aSibling(1, { agent: up })],
      });
    assert.equal(kindAndReasonOf(decide(view(2 * TIMEOUTS_MS.startTurn - 1))), 'wait StartTurn');
    assert.equal(kindAndReasonOf(decide(view(2 * TIMEOUTS_MS.startTurn))), 'start-joined Registered');
  });
});
