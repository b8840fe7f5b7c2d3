import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { planNextQueries } from '../../../src/agent/decide/plan-next-queries.ts';
import type { MemberView } from '../../../src/model/agent-observed-state.ts';
import type { ContactedMember } from '../../../src/model/member-list-query-result.ts';
import {
  aMember,
  aMemberView,
  anUnstartedLearner,
  aQuorum,
  dataVolume,
  emptyVolume,
  FOREIGN_CLUSTER,
  memberId,
  running,
  STARTING,
} from '../../support/member-view-fixture.ts';

const NOTHING = {
  api: false,
  voters: 'none',
  contacts: false,
  siblings: false,
  siblingPods: false,
  reach: false,
  voterStatuses: false,
  ownName: false,
  brief: false,
} as const;

const ALL = [aMember(0), aMember(1), aMember(2)];

function aVoter(fields: Partial<MemberView> = {}): MemberView {
  return aMemberView({ volume: dataVolume(), etcd: running(), voters: aQuorum(ALL), ...fields });
}

function aLeader(members: readonly ContactedMember[], fields: Partial<MemberView> = {}): MemberView {
  return aVoter({ etcd: running({ leaderId: memberId(1) }), voters: aQuorum(members), ...fields });
}

describe('the observation plan', () => {
  it('is empty while etcd is absent, starting or unresponsive', () => {
    for (const etcd of [{ kind: 'absent' } as const, { kind: 'unresponsive' } as const, STARTING]) {
      assert.deepEqual(planNextQueries(aMemberView({ etcd }), false), NOTHING);
    }
  });

  it('has everything except reachability at the gate with an empty volume', () => {
    const wants = planNextQueries(aMemberView({ volume: emptyVolume() }), false);
    assert.deepEqual(wants, {
      api: true,
      voters: 'peers',
      contacts: true,
      siblings: true,
      siblingPods: true,
      reach: false,
      voterStatuses: false,
      ownName: true,
      brief: false,
    });
  });

  it('is brief at the gate with own data, which starts without waiting', () => {
    const wants = planNextQueries(aMemberView({ volume: dataVolume() }), false);
    assert.deepEqual(wants, { ...NOTHING, api: true, voters: 'peers', brief: true });
  });

  it('is not brief while a destructive decision is being confirmed', () => {
    const wants = planNextQueries(aMemberView({ volume: dataVolume() }), true);
    assert.equal(wants.brief, false);
    assert.equal(wants.contacts, true);
  });

  it('is not brief after a failed start, because the member may have been removed (F17)', () => {
    const etcd = { kind: 'at-gate', sinceMs: 0, failedStarts: 1 } as const;
    assert.equal(planNextQueries(aMemberView({ volume: dataVolume(), etcd }), false).brief, false);
  });

  it('is not brief if the marker records that the member was removed (F17)', () => {
    const brief = (removedMember: typeof FOREIGN_CLUSTER): boolean =>
      planNextQueries(aMemberView({ volume: dataVolume({ removedMember }) }), false).brief;
    assert.equal(brief(memberId(1)), false);
    assert.equal(brief(memberId(7)), true, 'the removal of another member does not matter');
  });

  it('is not brief with data of another cluster, without a marker, or on an unreadable volume', () => {
    const volumes = [
      dataVolume({ clusterId: FOREIGN_CLUSTER }),
      { ...dataVolume(), marker: { kind: 'none' } } as const,
      { kind: 'unreadable', why: 'EIO' } as const,
    ];
    for (const volume of volumes) {
      assert.equal(planNextQueries(aMemberView({ volume }), false).brief, false);
    }
  });

  it('has nothing for a learner that waits for its client port', () => {
    const view = aVoter({ etcd: running({ isLearner: true, isPublishing: true }) });
    assert.deepEqual(planNextQueries(view, false), NOTHING);
  });

  it('has the peers, the siblings and reachability for a learner', () => {
    const view = aVoter({ etcd: running({ isLearner: true }) });
    assert.deepEqual(planNextQueries(view, false), {
      ...NOTHING,
      api: true,
      voters: 'peers',
      siblings: true,
      siblingPods: true,
      reach: true,
    });
  });

  it('has only the local member list for a settled voter', () => {
    assert.deepEqual(planNextQueries(aVoter(), false), { ...NOTHING, voters: 'own' });
  });

  it('has the members’ peer ports, but not the API, for a settled leader', () => {
    assert.deepEqual(planNextQueries(aLeader(ALL), false), { ...NOTHING, voters: 'own', contacts: true });
  });

  it('has the API for a voter whose marker does not record the formed cluster yet', () => {
    for (const marker of [{ released: false }, { clusterId: null }, { clusterUid: null }]) {
      assert.equal(planNextQueries(aVoter({ volume: dataVolume(marker) }), false).api, true);
    }
  });

  it('has the API and the Pods for a leader with an unresponsive, unstarted or learner member', () => {
    const lists = [
      [aMember(0, { contact: { kind: 'refuses' } }), aMember(1), aMember(2)],
      [
        aMember(0),
        aMember(1),
        anUnstartedLearner(2, { contact: { kind: 'answers', etcdVersion: '3.6.16' } }),
      ],
      [aMember(0), aMember(1), aMember(2, { isLearner: true })],
    ];
    for (const members of lists) {
      const wants = planNextQueries(aLeader(members), false);
      assert.deepEqual([wants.api, wants.siblingPods], [true, true]);
    }
  });

  it('does not have the API for a leader that cannot connect to its own peer port', () => {
    const members = [aMember(0), aMember(1, { contact: { kind: 'silent' } }), aMember(2)];
    assert.equal(planNextQueries(aLeader(members), false).api, false);
  });

  it('does not have the API for a leader without a member list', () => {
    assert.equal(planNextQueries(aLeader([], { voters: { kind: 'unasked' } }), false).api, false);
  });

  it('has the API whenever a voter confirms a decision', () => {
    assert.equal(planNextQueries(aVoter(), true).api, true);
    assert.equal(planNextQueries(aLeader(ALL), true).siblingPods, true);
  });
});
