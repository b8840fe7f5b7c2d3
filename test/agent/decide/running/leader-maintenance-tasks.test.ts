import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { membershipKeyOf } from '../../../../src/agent/decide/data/inconsistent-data.ts';
import { decide } from '../../../../src/agent/decide/decide.ts';
import { findQuorum } from '../../../../src/agent/decide/membership/find-quorum-and-leader.ts';
import { removeMember } from '../../../../src/agent/decide/membership/remove-member.ts';
import { shouldKeepComparing } from '../../../../src/agent/decide/running/leader-maintenance-tasks.ts';
import { TIMEOUTS_MS } from '../../../../src/agent/decide/timeouts.ts';
import { known } from '../../../../src/model/known-or-unknown-value.ts';
import type { Sibling } from '../../../../src/model/peer-pod-state.ts';
import {
  aMember,
  anIntent,
  anUnstartedLearner,
  aQuorum,
  aSibling,
  memberId,
  NOW_MS,
  running,
} from '../../../support/member-view-fixture.ts';
import { describeCases } from '../decision-case.ts';
import { HASH_COMPARISON_CASES } from './hash-comparison-cases.ts';
import { aLeadingView, HOUSEKEEPING_CASES } from './leader-maintenance-tasks-cases.ts';

describeCases('the agent of the leader', HOUSEKEEPING_CASES);
describeCases('the hash comparison by the agent of the leader', HASH_COMPARISON_CASES);

describe('housekeeping', () => {
  const gone: Sibling['pod'] = known({ kind: 'absent' }, NOW_MS);

  it('is not done by followers', () => {
    const view = aLeadingView({
      etcd: running({ leaderId: memberId(0) }),
      intent: anIntent({ replicas: 2 }),
      siblings: [aSibling(0), aSibling(2, { pod: gone })],
    });
    assert.equal(decide(view).kind, 'settled');
  });

  it('removes one orphan at a time, through the leader', () => {
    const view = aLeadingView({
      intent: anIntent({ replicas: 2 }),
      voters: aQuorum([aMember(1), aMember(0), aMember(3), aMember(4)]),
      siblings: [aSibling(0), aSibling(3, { pod: gone }), aSibling(4, { pod: gone })],
    });
    const decision = decide(view);
    assert.ok(decision.kind === 'remove-orphan');
    assert.equal(decision.memberId, memberId(3));
    assert.equal(decision.voterUrl, aMember(1).clientUrls[0]);

    // If the leader does not accept the removal, the other voters are asked in turn, except the member itself.
    const asked = [0, 1, 2, 3].map((turn) => {
      const requestingSinceMs = view.nowMs - TIMEOUTS_MS.leaderAgrees - turn * TIMEOUTS_MS.voterAgrees;
      const later = decide({ ...view, history: { ...view.history, requestingSinceMs } });
      return later.kind === 'remove-orphan' && later.voterUrl;
    });
    assert.deepEqual(
      asked,
      [0, 4, 1, 0].map((ordinal) => aMember(ordinal).clientUrls[0]),
    );
  });

  it('does not bypass the leader with a removal that would cost the quorum', () => {
    const stopped = { contact: { kind: 'refuses' } } as const;
    const voters = [aMember(1), aMember(0), aMember(2), aMember(3, stopped), aMember(4, stopped)];
    const view = aLeadingView({ voters: aQuorum(voters) });
    const history = { ...view.history, requestingSinceMs: view.nowMs - TIMEOUTS_MS.leaderAgrees };
    const finding = findQuorum(view.voters);
    assert.ok(finding.found);
    const askedFor = (ordinal: number) =>
      removeMember({ ...view, history }, memberId(ordinal), finding.quorum, 'HashMismatch', '').voterUrl;
    assert.deepEqual(
      [askedFor(2), askedFor(4)],
      [1, 0].map((ordinal) => aMember(ordinal).clientUrls[0]),
    );
  });

  it('reports why a member does not respond, whether or not it has started', () => {
    const messageFor = (member: ReturnType<typeof aMember>): string =>
      decide(aLeadingView({ voters: aQuorum([aMember(1), member]) })).message;
    assert.match(messageFor(aMember(2, { contact: { kind: 'silent' } })), /a2 \(demo-2\).* time out/);
    assert.match(messageFor(anUnstartedLearner(2)), /a2 .*not started/);
  });

  it('compares the hashes of all voters that have a client URL, and of no learner', () => {
    const members = [aMember(1), aMember(0), aMember(3, { clientUrls: [] }), aMember(2, { isLearner: true })];
    const decision = decide(aLeadingView({ voters: aQuorum(members) }));
    assert.ok(decision.kind === 'compare-hashes');
    assert.deepEqual(decision.clientUrls, [aMember(1).clientUrls[0], aMember(0).clientUrls[0]]);
    assert.equal(decision.membershipKey, membershipKeyOf(members));
  });

  it('continues a hash comparison as long as this member is the leader', () => {
    assert.equal(shouldKeepComparing(aLeadingView()), true);
    assert.equal(shouldKeepComparing(aLeadingView({}, { leaderId: memberId(0) })), false);
    assert.equal(shouldKeepComparing(aLeadingView({}, { leaderId: null })), false);
    assert.equal(shouldKeepComparing(aLeadingView({ etcd: { kind: 'absent' } })), false);
  });

  it('continues a comparison while etcd is unresponsive, which happens when it hashes a large database', () => {
    assert.equal(shouldKeepComparing(aLeadingView({ etcd: { kind: 'unresponsive' } })), true);
  });
});

describe('the key of a membership', () => {
  it('is the same in every order of the list, and without the learners', () => {
    const learner = aMember(3, { isLearner: true });
    assert.equal(
      membershipKeyOf([aMember(2), aMember(0), learner]),
      membershipKeyOf([aMember(0), aMember(2)]),
    );
    assert.notEqual(membershipKeyOf([aMember(0)]), membershipKeyOf([aMember(0), aMember(2)]));
  });
});
