/** A restore was given up: generation 1 served, 2 was the restored one, and 3 is the cluster from before it. */
import { PATIENCE_MS } from '../../../../src/agent/decide/patience.ts';
import type { FormationRecord } from '../../../../src/model/formation-record.ts';
import { known } from '../../../../src/model/known.ts';
import type { Marker } from '../../../../src/model/marker.ts';
import type { MemberView } from '../../../../src/model/member-view.ts';
import type { DiscardedCopy, Volume } from '../../../../src/model/volume.ts';
import {
  aHistory,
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
} from '../../../support/a-member-view.ts';
import type { DecisionCase } from '../decision-case.ts';

const SILENT = { kind: 'silent', why: 'connection refused' } as const;
const RETURNED = known(
  {
    record: formed({ generation: 3 }),
    resourceVersion: '7',
    dataReturn: { generation: 3, fromGeneration: 1 },
  },
  NOW_MS,
);
/** What a volume notes that joined the restored cluster, or was meant to. */
const OF_RESTORE = { generation: 2, clusterId: FOREIGN_CLUSTER, released: true } as const;
/** The data counts again, and does not lie in `data/` yet. */
const BROUGHT_OVER = { generation: 3, released: false } as const;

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

function holding(
  marker: Partial<Marker>,
  copies: readonly DiscardedCopy[] = [aCopy()],
  volume: Volume = emptyVolume(marker),
): Volume {
  return volume.kind === 'readable' ? { ...volume, discarded: copies } : volume;
}

const AT_THE_GATE = [0, 2].map((ordinal) => aSibling(ordinal, { agent: anAnsweringAgent() }));
/** The agent of ordinal 0 says nothing, and its Pod runs. */
const STANDING_STILL = [aSibling(0), ...AT_THE_GATE.slice(1)];

/** Ordinal 1 of a cluster that has gone back, while nobody else of it is there yet. */
export function aReturn(volume: Volume, fields: Partial<MemberView> = {}): MemberView {
  return aMemberView({ record: RETURNED, voters: SILENT, volume, siblings: AT_THE_GATE, ...fields });
}

const LISTED = aQuorum([aMember(0), aMember(1, { contact: { kind: 'refuses' } }), aMember(2)]);
const NOT_LISTED = aQuorum([aMember(0), aMember(2)]);
const JOINING = { ...BROUGHT_OVER, intent: { kind: 'join', memberId: null } } as const;

/** The record of a cluster that is being restored, or was. */
function restoring(record: FormationRecord): MemberView['record'] {
  return recorded({ ...record, generation: 2 }, { ...RESTORE, generation: 2 });
}

export const RETURN_CASES: readonly DecisionCase[] = [
  {
    behaviour: 'data that was never set aside belongs to the cluster as it goes on, which is noted first',
    view: aReturn(dataVolume()),
    expected: 'write-marker DataTakenBack',
  },
  {
    behaviour: 'data that was never set aside is started once that is noted',
    view: aReturn(dataVolume({ generation: 3 })),
    expected: 'resume OwnData',
  },
  {
    behaviour: 'data whose marker missed an earlier return is own data, too',
    view: aReturn(dataVolume(), {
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
    behaviour: 'data that was never set aside is that of a removed member all the same',
    view: aReturn(dataVolume(), { voters: NOT_LISTED }),
    expected: 'set-data-aside RemovedData',
  },
  {
    behaviour: 'without the note, data of an earlier generation is foreign as ever',
    view: aReturn(dataVolume(), { record: recorded(formed({ generation: 3 })) }),
    expected: 'set-data-aside ForeignData',
  },
  {
    behaviour: 'a note of another generation says nothing',
    view: aReturn(dataVolume(), {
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
    behaviour: 'the restored data is set aside first',
    view: aReturn(
      holding({}, [aCopy()], {
        kind: 'readable',
        marker: { kind: 'present', marker: aMarker(OF_RESTORE) },
        wal: { kind: 'present', clusterId: FOREIGN_CLUSTER, memberId: memberId(7) },
        prunable: 0,
      }),
    ),
    expected: 'set-data-aside ForeignData',
  },
  {
    behaviour: 'restored data that cannot be read is set aside, too: it is not the last copy of what counts',
    view: aReturn(
      holding({}, [aCopy()], {
        kind: 'readable',
        marker: { kind: 'present', marker: aMarker(OF_RESTORE) },
        wal: { kind: 'unreadable', why: 'torn' },
        prunable: 0,
      }),
    ),
    expected: 'set-data-aside ForeignData',
  },
  {
    behaviour: 'data from before that cannot be read stays where it is',
    view: aReturn(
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
    behaviour: 'a volume notes that its old data counts again before it has it',
    view: aReturn(holding(OF_RESTORE)),
    expected: 'write-marker DataTakenBack',
  },
  {
    behaviour: 'the old data is moved back once that is noted',
    view: aReturn(holding(BROUGHT_OVER)),
    expected: 'take-back-data DataTakenBack',
  },
  {
    behaviour: 'a volume that has lost its marker takes its old data back as well',
    view: aReturn(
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
    behaviour: 'old data comes back whose own marker was lost',
    view: aReturn(holding(OF_RESTORE, [WITHOUT_MARKER])),
    expected: 'write-marker DataTakenBack',
  },
  {
    behaviour: 'a member with old data does not join anew where a quorum serves already',
    view: aReturn(holding(BROUGHT_OVER), { voters: LISTED }),
    expected: 'take-back-data DataTakenBack',
  },
  {
    behaviour: 'the old data waits for a member that still serves the restored data',
    view: aReturn(holding(OF_RESTORE), {
      siblings: [aSibling(0, { agent: anAnsweringAgent({ runsCluster: FOREIGN_CLUSTER }) }), aSibling(2)],
    }),
    expected: 'wait RestoredDataServes',
  },
  {
    behaviour: 'it waits for an etcd with other data whose agent is silent, too',
    view: aReturn(holding(OF_RESTORE), {
      voters: { kind: 'foreign', clusterId: FOREIGN_CLUSTER, from: 'http://demo-0:2380' },
    }),
    expected: 'wait RestoredDataServes',
  },
  {
    behaviour: 'it waits for a member that says nothing, which may go on where it stood still',
    view: aReturn(holding(OF_RESTORE), {
      siblings: STANDING_STILL,
      history: aHistory('gated', PATIENCE_MS.restoredData - 1),
    }),
    expected: 'wait RestoredDataServes',
  },
  {
    behaviour: 'it waits for a member that has not put the restored data away yet: its etcd may stand still',
    view: aReturn(holding(OF_RESTORE), {
      siblings: [
        aSibling(0, { agent: anAnsweringAgent({ hasDataOf: FOREIGN_CLUSTER }) }),
        ...AT_THE_GATE.slice(1),
      ],
    }),
    expected: 'wait RestoredDataServes',
  },
  {
    behaviour: 'it does not wait for ever for a member that is lost',
    view: aReturn(holding(OF_RESTORE), {
      siblings: STANDING_STILL,
      history: aHistory('gated', PATIENCE_MS.restoredData),
    }),
    expected: 'write-marker DataTakenBack',
  },
  {
    behaviour: 'it does not wait for a member whose Pod is gone',
    view: aReturn(holding(OF_RESTORE), {
      siblings: [aSibling(0, { pod: known({ kind: 'absent' }, NOW_MS) }), ...AT_THE_GATE.slice(1)],
    }),
    expected: 'write-marker DataTakenBack',
  },
  {
    behaviour: 'it waits for nobody where the cluster serves already',
    view: aReturn(holding(OF_RESTORE), { siblings: STANDING_STILL, voters: LISTED }),
    expected: 'write-marker DataTakenBack',
  },
  {
    behaviour: 'the old data does not wait for members that serve it',
    view: aReturn(holding(OF_RESTORE), {
      siblings: [aSibling(0, { agent: anAnsweringAgent({ runsCluster: CLUSTER }) }), ...AT_THE_GATE.slice(1)],
    }),
    expected: 'write-marker DataTakenBack',
  },
  {
    behaviour: 'the copy of a member that the voters have removed is removed data from then on',
    view: aReturn(holding(OF_RESTORE), { voters: NOT_LISTED }),
    expected: 'set-data-aside RemovedData',
  },
  {
    behaviour: 'that member joins anew',
    view: aReturn(holding(OF_RESTORE, []), { voters: NOT_LISTED }),
    expected: 'write-marker JoinIntent',
  },
  {
    behaviour: 'a member that was removed before the restore does not come back with its old data',
    view: aReturn(holding(OF_RESTORE, [aCopy({ marker: aMarker({ removedMember: memberId(1) }) })])),
    expected: 'wait PeersUnreachable',
  },
  {
    behaviour: 'a member that was removed comes back for a voter that cannot go on without it',
    view: aReturn(holding(OF_RESTORE, [aCopy({ marker: aMarker({ removedMember: memberId(1) }) })]), {
      voters: { kind: 'local-list', clusterId: CLUSTER, members: [aMember(0), aMember(1)], why: 'no leader' },
    }),
    expected: 'write-marker DataTakenBack',
  },
  {
    behaviour: 'a copy of another cluster is not taken back',
    view: aReturn(holding(OF_RESTORE, [aCopy({ clusterId: FOREIGN_CLUSTER })])),
    expected: 'wait PeersUnreachable',
  },
  {
    behaviour: 'a copy comes back that an earlier restore had set aside, if the next one came too soon',
    view: aReturn(holding({ ...OF_RESTORE, generation: 4 }), {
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
    behaviour: 'a copy that makes way for the cluster as it is now is not taken back',
    view: aReturn(holding(OF_RESTORE, [aCopy({ generation: 3 })])),
    expected: 'wait PeersUnreachable',
  },
  {
    behaviour: 'without the note nothing is taken back',
    view: aReturn(holding(OF_RESTORE), { record: recorded(formed({ generation: 3 })) }),
    expected: 'wait PeersUnreachable',
  },
  {
    behaviour: 'a member that has begun to join anew does not go back to its old data',
    view: aReturn(holding(JOINING)),
    expected: 'wait PeersUnreachable',
  },
  {
    behaviour: 'a member that has run since the return does not go back to older data',
    view: aReturn(holding({ ...BROUGHT_OVER, released: true })),
    expected: 'wait PeersUnreachable',
  },
  {
    behaviour: 'a member without old data joins once a quorum serves',
    view: aReturn(emptyVolume(JOINING), { voters: NOT_LISTED }),
    expected: 'join-as-learner NotListed',
  },
  {
    behaviour: 'a member that comes late to a restore discards its data for it like all others',
    view: aReturn(dataVolume(), { record: restoring(forming()) }),
    expected: 'set-data-aside DataDiscarded',
  },
  {
    behaviour: 'a member that comes when the restored cluster is formed does so, too',
    view: aReturn(dataVolume({ clusterId: FOREIGN_CLUSTER }, FOREIGN_CLUSTER), {
      record: restoring(formed()),
    }),
    expected: 'set-data-aside DataDiscarded',
  },
  {
    behaviour: 'data that comes late and has lost its marker may be wanted back, too',
    view: aReturn(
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
    behaviour: 'what was not of this cluster before the restore is foreign',
    view: aReturn(dataVolume({ clusterUid: 'uid-0' }), { record: restoring(forming()) }),
    expected: 'set-data-aside ForeignData',
  },
  {
    behaviour: 'nothing is taken back while the restored cluster forms',
    view: aReturn(holding({}), { record: restoring(discarding()) }),
    expected: 'wait SeedElsewhere',
  },
];
