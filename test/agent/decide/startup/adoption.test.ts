/** Tests adopting and discarding the data of an earlier cluster or of an unmanaged etcd. */
import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { decide } from '../../../../src/agent/decide/decide.ts';
import { planNextQueries } from '../../../../src/agent/decide/plan-next-queries.ts';
import type { MemberView } from '../../../../src/model/agent-observed-state.ts';
import { unknown } from '../../../../src/model/known-or-unknown-value.ts';
import type { Volume } from '../../../../src/model/member-volume-state.ts';
import {
  aMarker,
  aMember,
  aMemberView,
  anAnsweringAgent,
  aQuorum,
  aSelf,
  aSibling,
  CLUSTER,
  dataVolume,
  discarding,
  emptyVolume,
  FOREIGN_CLUSTER,
  formed,
  LONG_AT_GATE,
  memberId,
  recorded,
  running,
  SEED_TOKEN,
  UID,
  unformed,
} from '../../../support/member-view-fixture.ts';
import { type DecisionCase, describeCases } from '../decision-case.ts';
import { anUnformedView } from './forming-cases.ts';

/** The UID of the earlier cluster that the volumes belonged to. */
const OLD_UID = 'uid-0';
const SILENT = { kind: 'silent', why: 'connection refused' } as const;

/** The record that the user wrote: the cluster ID and generation of the data, and the UID of the new cluster. */
const ADOPTED = recorded(formed({ generation: 2, maxLearners: 4 }));

function adopted(volume: Volume, fields: Partial<MemberView> = {}): MemberView {
  return aMemberView({
    self: aSelf({ clusterUid: UID }),
    record: ADOPTED,
    voters: SILENT,
    volume,
    ...fields,
  });
}

function unmarked(fields: { clusterId?: typeof CLUSTER; place?: string } = {}): Volume {
  const { clusterId = CLUSTER, ...where } = fields;
  return {
    kind: 'readable',
    marker: { kind: 'none' },
    wal: { kind: 'present', clusterId, memberId: memberId(1), ...where },
    prunable: 0,
  };
}

const OF_OLD = dataVolume({ clusterUid: OLD_UID, generation: 2, maxLearners: 4 });

const ADOPTION_CASES: readonly DecisionCase[] = [
  {
    behaviour: 'starts the data of an earlier cluster that has the adopted ID and generation',
    view: adopted(OF_OLD),
    expected: 'resume OwnData',
  },
  {
    behaviour: 'starts adopted data without a marker',
    view: adopted(unmarked()),
    expected: 'resume OwnData',
  },
  {
    behaviour: 'first moves adopted data to data/ if an unmanaged etcd stored it elsewhere',
    view: adopted(unmarked({ place: 'default.etcd' })),
    expected: 'take-in-data PlainData',
  },
  {
    behaviour: 'quarantines data of another cluster',
    view: adopted(unmarked({ clusterId: FOREIGN_CLUSTER, place: '.' })),
    expected: 'set-data-aside ForeignData',
  },
  {
    behaviour: 'quarantines adopted data of another generation (F73)',
    view: adopted(dataVolume({ clusterUid: OLD_UID, generation: 1 })),
    expected: 'set-data-aside ForeignData',
  },
  {
    behaviour: 'quarantines the data of a member that the adopted cluster had removed',
    view: adopted(OF_OLD, { voters: aQuorum([aMember(0), aMember(2)]) }),
    expected: 'set-data-aside RemovedData',
  },
  {
    behaviour: 'joins with an empty volume of the earlier cluster',
    view: adopted(emptyVolume({ clusterUid: OLD_UID, generation: 2, released: true }), {
      voters: aQuorum([aMember(0), aMember(2)]),
    }),
    expected: 'write-marker JoinIntent',
  },
  {
    behaviour: 'does not reuse a registration that was made for the earlier cluster',
    view: adopted(
      emptyVolume({
        clusterUid: OLD_UID,
        generation: 2,
        intent: { kind: 'join', memberId: memberId(1) },
      }),
      {
        voters: aQuorum([
          aMember(0),
          aMember(1, { name: '', isLearner: true, clientUrls: [], contact: { kind: 'refuses' } }),
        ]),
      },
    ),
    expected: 'remove-lost-identity LostIdentity',
  },
  {
    behaviour: 'does not start data of an earlier cluster until the API confirms the adoption (F18)',
    view: adopted(OF_OLD, { record: unknown('the API server timed out') }),
    expected: 'wait FormationUnknown',
  },
  {
    behaviour: 'starts adopted data without the API once its marker was rewritten (F84)',
    view: adopted(dataVolume({ generation: 2 }), {
      etcd: LONG_AT_GATE,
      record: unknown('the API server timed out'),
    }),
    expected: 'resume OwnData',
  },
  {
    behaviour: 'records the new cluster in an old marker as soon as etcd runs',
    view: adopted(OF_OLD, { etcd: running(), voters: aQuorum([aMember(0), aMember(1)]) }),
    expected: 'write-marker FormationSeen',
  },
  {
    behaviour: 'writes a missing marker as soon as etcd runs',
    view: adopted(unmarked(), { etcd: running(), voters: aQuorum([aMember(0), aMember(1)]) }),
    expected: 'write-marker FormationSeen',
  },
];

describeCases('an adoption', ADOPTION_CASES);

describe('adopted data', () => {
  it('is started with the learner limit that the user wrote', () => {
    for (const volume of [OF_OLD, unmarked()]) {
      const decision = decide(adopted(volume));
      assert.equal(decision.kind === 'resume' && decision.maxLearners, 4);
    }
  });

  it('gets a marker with the new UID and its existing generation', () => {
    const decision = decide(adopted(OF_OLD, { etcd: running(), voters: aQuorum([aMember(0), aMember(1)]) }));
    assert.ok(decision.kind === 'write-marker');
    assert.deepEqual(decision.marker, {
      clusterUid: UID,
      generation: 2,
      maxLearners: 4,
      clusterId: CLUSTER,
      intent: { kind: 'none' },
      released: true,
    });
  });

  it('is identified by its directory if an unmanaged etcd stored it elsewhere', () => {
    const decision = decide(adopted(unmarked({ place: 'default.etcd' })));
    assert.ok(decision.kind === 'take-in-data');
    assert.deepEqual([decision.place, decision.memberId], ['default.etcd', memberId(1)]);
  });

  it('makes the agent query the record until the marker names this cluster', () => {
    const record = unknown('the API was not asked');
    const isAsked = (clusterUid: string, fields: Partial<MemberView> = {}): boolean =>
      planNextQueries(adopted(dataVolume({ clusterUid }), { etcd: running(), record, ...fields }), false).api;
    assert.equal(isAsked(OLD_UID), true);
    assert.equal(isAsked(UID), false);
    assert.equal(isAsked(OLD_UID, { self: aSelf() }), false, 'the cluster UID is unknown');
    assert.equal(isAsked(OLD_UID, { record: ADOPTED }), true, 'the record has another UID');
    const restored = recorded(formed({ clusterUid: OLD_UID }));
    assert.equal(isAsked(OLD_UID, { record: restored }), false, 'the old record was restored');
  });

  it('gets full queries at the gate until the marker names this cluster', () => {
    assert.equal(planNextQueries(adopted(OF_OLD), false).brief, false);
    assert.equal(planNextQueries(adopted(dataVolume()), false).brief, true);
  });
});

describe('discarded data', () => {
  const view = (volume: Volume): MemberView =>
    anUnformedView(0, [], 0, { record: recorded(discarding()), volume });

  it('is quarantined from any directory', () => {
    for (const [volume, place] of [
      [OF_OLD, undefined],
      [unmarked({ place: '.' }), '.'],
      [unmarked({ place: 'default.etcd' }), 'default.etcd'],
    ] as const) {
      const decision = decide(view(volume));
      assert.ok(decision.kind === 'set-data-aside');
      assert.deepEqual([decision.reason, decision.place], ['DataDiscarded', place]);
    }
  });

  it('excludes data that this cluster wrote, even if a stale record says otherwise', () => {
    assert.equal(decide(view(dataVolume())).kind, 'resume');
    const unsealed = dataVolume({ clusterId: null, intent: { kind: 'seed', token: SEED_TOKEN } });
    assert.equal(decide(view(unsealed)).kind, 'block-formation');
    const ofNextGeneration = dataVolume({ generation: 2 });
    assert.equal(decide(view(ofNextGeneration)).reason, 'DataDiscarded');
    const torn: Volume = {
      kind: 'readable',
      marker: { kind: 'present', marker: aMarker({ released: true }) },
      wal: { kind: 'unreadable', why: 'torn' },
      prunable: 0,
    };
    assert.equal(decide(view(torn)).reason, 'DataUnreadable');
  });

  it('must be quarantined on the other volumes before a seed is claimed', () => {
    const siblings = [aSibling(1), aSibling(2, { agent: anAnsweringAgent({ hasData: true }) })];
    const decision = decide(anUnformedView(0, [], 0, { record: recorded(discarding()), siblings }));
    assert.deepEqual([decision.kind, decision.reason], ['wait', 'SeedTurn']);
  });

  it('is not in the record any more once a seed is claimed', () => {
    const decision = decide(anUnformedView(0, [], 0, { record: recorded(discarding()) }));
    assert.ok(decision.kind === 'claim-seed');
    assert.deepEqual(
      { ...decision.record, phase: 'Unformed', seed: undefined },
      { ...unformed(), seed: undefined },
    );
  });

  it('leaves a volume on which the new cluster can be seeded', () => {
    const old = emptyVolume({ clusterUid: OLD_UID, released: true });
    assert.equal(decide(view(old)).kind, 'claim-seed');
  });
});
