import type { MemberView } from '../../../../src/model/agent-observed-state.ts';
import type { FormationRecord } from '../../../../src/model/cluster-formation-record.ts';
import { known } from '../../../../src/model/known-or-unknown-value.ts';
import type { DiscardedCopy, Volume } from '../../../../src/model/member-volume-state.ts';
import type { Marker } from '../../../../src/model/volume-identity-marker.ts';
import {
  aMarker,
  aMember,
  aMemberView,
  anAnsweringAgent,
  aQuorum,
  aSibling,
  CLUSTER,
  dataVolume,
  discarding,
  emptyVolume,
  FOREIGN_CLUSTER,
  formed,
  forming,
  memberId,
  NOW_MS,
  RESTORE,
  recorded,
} from '../../../support/member-view-fixture.ts';
import type { DecisionCase } from '../decision-case.ts';

const SILENT = { kind: 'silent', why: 'connection refused' } as const;
const ROLLED_BACK = known(
  {
    record: formed({ generation: 3 }),
    resourceVersion: '7',
    dataReturn: { generation: 3, fromGeneration: 1 },
  },
  NOW_MS,
);
/** The marker of a volume that joined, or was about to join, the restored cluster. */
export const RESTORE_MARKER = { generation: 2, clusterId: FOREIGN_CLUSTER, released: true } as const;
/** The marker when the previous data is valid again, but not yet back in `data/`. */
const ROLLBACK_MARKER = { generation: 3, released: false } as const;

export function aCopy(fields: Partial<DiscardedCopy> = {}): DiscardedCopy {
  return {
    place: 'quarantine/2026-DataDiscarded',
    clusterId: CLUSTER,
    memberId: memberId(1),
    generation: 2,
    marker: aMarker({ released: true, quotaBytes: 1_000_000_000 }),
    ...fields,
  };
}

const { marker: _lost, ...WITHOUT_MARKER } = aCopy();

export function holding(
  marker: Partial<Marker>,
  copies: readonly DiscardedCopy[] = [aCopy()],
  volume: Volume = emptyVolume(marker),
): Volume {
  return volume.kind === 'readable' ? { ...volume, discarded: copies } : volume;
}

export const AT_THE_GATE = [0, 2].map((ordinal) => aSibling(ordinal, { agent: anAnsweringAgent() }));
/** Returns ordinal 1 after a rollback, before any other member serves. */
export function aRolledBackView(volume: Volume, fields: Partial<MemberView> = {}): MemberView {
  return aMemberView({ record: ROLLED_BACK, voters: SILENT, volume, siblings: AT_THE_GATE, ...fields });
}

export const LISTED = aQuorum([aMember(0), aMember(1, { contact: { kind: 'refuses' } }), aMember(2)]);
export const NOT_LISTED = aQuorum([aMember(0), aMember(2)]);
const JOINING = { ...ROLLBACK_MARKER, intent: { kind: 'join', memberId: null } } as const;

/** Returns the record of a cluster during or after a restore. */
function restoring(record: FormationRecord): MemberView['record'] {
  return recorded({ ...record, generation: 2 }, { ...RESTORE, generation: 2 });
}

export const RESTORE_ROLLBACK_CASES: readonly DecisionCase[] = [
  {
    behaviour: 'data that was never quarantined first gets a marker for the current generation',
    view: aRolledBackView(dataVolume()),
    expected: 'write-marker DataTakenBack',
  },
  {
    behaviour: 'data that was never quarantined starts after the marker is updated',
    view: aRolledBackView(dataVolume({ generation: 3 })),
    expected: 'resume OwnData',
  },
  {
    behaviour: 'data whose marker missed an earlier rollback is also own data',
    view: aRolledBackView(dataVolume(), {
      record: known(
        {
          record: formed({ generation: 5 }),
          resourceVersion: '7',
          dataReturn: { generation: 5, fromGeneration: 3 },
        },
        NOW_MS,
      ),
    }),
    expected: 'write-marker DataTakenBack',
  },
  {
    behaviour: 'data that was never quarantined is still checked for a removed member',
    view: aRolledBackView(dataVolume(), { voters: NOT_LISTED }),
    expected: 'set-data-aside RemovedData',
  },
  {
    behaviour: 'without a rollback entry, data of an earlier generation is foreign',
    view: aRolledBackView(dataVolume(), { record: recorded(formed({ generation: 3 })) }),
    expected: 'set-data-aside ForeignData',
  },
  {
    behaviour: 'a rollback entry of another generation is ignored',
    view: aRolledBackView(dataVolume(), {
      record: known(
        {
          record: formed({ generation: 4 }),
          resourceVersion: '7',
          dataReturn: { generation: 3, fromGeneration: 1 },
        },
        NOW_MS,
      ),
    }),
    expected: 'set-data-aside ForeignData',
  },
  {
    behaviour: 'the restored data is quarantined first',
    view: aRolledBackView(
      holding({}, [aCopy()], {
        kind: 'readable',
        marker: { kind: 'present', marker: aMarker(RESTORE_MARKER) },
        wal: { kind: 'present', clusterId: FOREIGN_CLUSTER, memberId: memberId(7) },
        prunable: 0,
      }),
    ),
    expected: 'set-data-aside ForeignData',
  },
  {
    behaviour: 'unreadable restored data is also quarantined, because it is not the last copy of valid data',
    view: aRolledBackView(
      holding({}, [aCopy()], {
        kind: 'readable',
        marker: { kind: 'present', marker: aMarker(RESTORE_MARKER) },
        wal: { kind: 'unreadable', why: 'torn' },
        prunable: 0,
      }),
    ),
    expected: 'set-data-aside ForeignData',
  },
  {
    behaviour: 'unreadable data from before the restore stays in place',
    view: aRolledBackView(
      holding({}, [], {
        kind: 'readable',
        marker: { kind: 'present', marker: aMarker({ released: true }) },
        wal: { kind: 'unreadable', why: 'torn' },
        prunable: 0,
      }),
    ),
    expected: 'wait DataUnreadable',
  },
  {
    behaviour: 'the marker is updated before the previous data is moved back',
    view: aRolledBackView(holding(RESTORE_MARKER)),
    expected: 'write-marker DataTakenBack',
  },
  {
    behaviour: 'the previous data is moved back after the marker is updated',
    view: aRolledBackView(holding(ROLLBACK_MARKER)),
    expected: 'take-back-data DataTakenBack',
  },
  {
    behaviour: 'a volume that has lost its marker also gets its previous data back',
    view: aRolledBackView(
      holding({}, [aCopy()], {
        kind: 'readable',
        marker: { kind: 'none' },
        wal: { kind: 'none' },
        prunable: 0,
      }),
    ),
    expected: 'write-marker DataTakenBack',
  },
  {
    behaviour: 'previous data is used even if its own marker was lost',
    view: aRolledBackView(holding(RESTORE_MARKER, [WITHOUT_MARKER])),
    expected: 'write-marker DataTakenBack',
  },
  {
    behaviour: 'a member with previous data does not rejoin as a new member if there is already a quorum',
    view: aRolledBackView(holding(ROLLBACK_MARKER), { voters: LISTED }),
    expected: 'take-back-data DataTakenBack',
  },
  {
    behaviour: 'a copy of another cluster is not moved back',
    view: aRolledBackView(holding(RESTORE_MARKER, [aCopy({ clusterId: FOREIGN_CLUSTER })])),
    expected: 'wait PeersUnreachable',
  },
  {
    behaviour:
      'a copy from an earlier restore is moved back if the next restore started before that rollback finished',
    view: aRolledBackView(holding({ ...RESTORE_MARKER, generation: 4 }), {
      record: known(
        {
          record: formed({ generation: 5 }),
          resourceVersion: '7',
          dataReturn: { generation: 5, fromGeneration: 3 },
        },
        NOW_MS,
      ),
    }),
    expected: 'write-marker DataTakenBack',
  },
  {
    behaviour: 'a copy that the current generation replaced is not moved back',
    view: aRolledBackView(holding(RESTORE_MARKER, [aCopy({ generation: 3 })])),
    expected: 'wait PeersUnreachable',
  },
  {
    behaviour: 'without a rollback entry, nothing is moved back',
    view: aRolledBackView(holding(RESTORE_MARKER), { record: recorded(formed({ generation: 3 })) }),
    expected: 'wait PeersUnreachable',
  },
  {
    behaviour: 'a member that has started to rejoin does not return to its previous data',
    view: aRolledBackView(holding(JOINING)),
    expected: 'wait PeersUnreachable',
  },
  {
    behaviour: 'a member that has run since the rollback does not return to older data',
    view: aRolledBackView(holding({ ...ROLLBACK_MARKER, released: true })),
    expected: 'wait PeersUnreachable',
  },
  {
    behaviour: 'a member without old data joins once a quorum serves',
    view: aRolledBackView(emptyVolume(JOINING), { voters: NOT_LISTED }),
    expected: 'join-as-learner NotListed',
  },
  {
    behaviour: 'a member that returns during a restore discards its data like the other members',
    view: aRolledBackView(dataVolume(), { record: restoring(forming()) }),
    expected: 'set-data-aside DataDiscarded',
  },
  {
    behaviour: 'a member that returns after the restored cluster is formed also discards its data',
    view: aRolledBackView(dataVolume({ clusterId: FOREIGN_CLUSTER }, FOREIGN_CLUSTER), {
      record: restoring(formed()),
    }),
    expected: 'set-data-aside DataDiscarded',
  },
  {
    behaviour: 'late data without a marker is also kept for a rollback',
    view: aRolledBackView(
      holding({}, [], {
        kind: 'readable',
        marker: { kind: 'invalid', why: 'no JSON' },
        wal: { kind: 'present', clusterId: CLUSTER, memberId: memberId(1) },
        prunable: 0,
      }),
      { record: restoring(forming()) },
    ),
    expected: 'set-data-aside DataDiscarded',
  },
  {
    behaviour: 'data that did not belong to this cluster before the restore is foreign',
    view: aRolledBackView(dataVolume({ clusterUid: 'uid-0' }), { record: restoring(forming()) }),
    expected: 'set-data-aside ForeignData',
  },
  {
    behaviour: 'nothing is moved back while the restored cluster forms',
    view: aRolledBackView(holding({}), { record: restoring(discarding()) }),
    expected: 'wait SeedElsewhere',
  },
];
