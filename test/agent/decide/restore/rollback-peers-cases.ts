import { TIMEOUTS_MS } from '../../../../src/agent/decide/timeouts.ts';
import { known } from '../../../../src/model/known-or-unknown-value.ts';
import {
  aHistory,
  aMarker,
  aMember,
  anAnsweringAgent,
  aSibling,
  CLUSTER,
  FOREIGN_CLUSTER,
  memberId,
  NOW_MS,
} from '../../../support/member-view-fixture.ts';
import type { DecisionCase } from '../decision-case.ts';
import {
  AT_THE_GATE,
  aCopy,
  aRolledBackView,
  holding,
  LISTED,
  NOT_LISTED,
  RESTORE_MARKER,
} from './restore-rollback-cases.ts';

/** The agent of ordinal 0 does not respond, and its Pod is running. */
const FROZEN = [aSibling(0), ...AT_THE_GATE.slice(1)];

export const ROLLBACK_PEERS_CASES: readonly DecisionCase[] = [
  {
    behaviour: 'the rollback waits for a member that still serves the restored data',
    view: aRolledBackView(holding(RESTORE_MARKER), {
      siblings: [aSibling(0, { agent: anAnsweringAgent({ runsCluster: FOREIGN_CLUSTER }) }), aSibling(2)],
    }),
    expected: 'wait RestoredDataServes',
  },
  {
    behaviour: 'the rollback waits for an etcd with other data, even if its agent does not respond',
    view: aRolledBackView(holding(RESTORE_MARKER), {
      voters: { kind: 'foreign', clusterId: FOREIGN_CLUSTER, from: 'http://demo-0:2380' },
    }),
    expected: 'wait RestoredDataServes',
  },
  {
    behaviour: 'the rollback waits for an unresponsive member, which may only be frozen',
    view: aRolledBackView(holding(RESTORE_MARKER), {
      siblings: FROZEN,
      history: aHistory('gated', TIMEOUTS_MS.restoredData - 1),
    }),
    expected: 'wait RestoredDataServes',
  },
  {
    behaviour:
      'the rollback waits for a member that has not quarantined the restored data, because its etcd may be frozen',
    view: aRolledBackView(holding(RESTORE_MARKER), {
      siblings: [
        aSibling(0, { agent: anAnsweringAgent({ hasDataOf: FOREIGN_CLUSTER }) }),
        ...AT_THE_GATE.slice(1),
      ],
    }),
    expected: 'wait RestoredDataServes',
  },
  {
    behaviour: 'the rollback does not wait indefinitely for a lost member',
    view: aRolledBackView(holding(RESTORE_MARKER), {
      siblings: FROZEN,
      history: aHistory('gated', TIMEOUTS_MS.restoredData),
    }),
    expected: 'write-marker DataTakenBack',
  },
  {
    behaviour: 'the rollback does not wait for a member whose Pod is gone',
    view: aRolledBackView(holding(RESTORE_MARKER), {
      siblings: [aSibling(0, { pod: known({ kind: 'absent' }, NOW_MS) }), ...AT_THE_GATE.slice(1)],
    }),
    expected: 'write-marker DataTakenBack',
  },
  {
    behaviour: 'the rollback does not wait if the cluster already serves',
    view: aRolledBackView(holding(RESTORE_MARKER), { siblings: FROZEN, voters: LISTED }),
    expected: 'write-marker DataTakenBack',
  },
  {
    behaviour: 'the rollback does not wait for members that serve the previous data',
    view: aRolledBackView(holding(RESTORE_MARKER), {
      siblings: [aSibling(0, { agent: anAnsweringAgent({ runsCluster: CLUSTER }) }), ...AT_THE_GATE.slice(1)],
    }),
    expected: 'write-marker DataTakenBack',
  },
  {
    behaviour: 'the copy of a member that the voters have removed is treated as removed data',
    view: aRolledBackView(holding(RESTORE_MARKER), { voters: NOT_LISTED }),
    expected: 'set-data-aside RemovedData',
  },
  {
    behaviour: 'a removed member rejoins as a new member',
    view: aRolledBackView(holding(RESTORE_MARKER, []), { voters: NOT_LISTED }),
    expected: 'write-marker JoinIntent',
  },
  {
    behaviour: 'a member that was removed before the restore does not come back with its old data',
    view: aRolledBackView(
      holding(RESTORE_MARKER, [aCopy({ marker: aMarker({ removedMember: memberId(1) }) })]),
    ),
    expected: 'wait PeersUnreachable',
  },
  {
    behaviour: 'a removed member comes back for a voter that has no quorum without it',
    view: aRolledBackView(
      holding(RESTORE_MARKER, [aCopy({ marker: aMarker({ removedMember: memberId(1) }) })]),
      {
        voters: {
          kind: 'local-list',
          clusterId: CLUSTER,
          members: [aMember(0), aMember(1)],
          why: 'no leader',
        },
      },
    ),
    expected: 'write-marker DataTakenBack',
  },
];
