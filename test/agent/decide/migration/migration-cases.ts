import type { MemberView } from '../../../../src/model/agent-observed-state.ts';
import { known, unknown } from '../../../../src/model/known-or-unknown-value.ts';
import type { ContactedMember } from '../../../../src/model/member-list-query-result.ts';
import type { MigrationRecord, MigrationState } from '../../../../src/model/migration/migration-record.ts';
import { newMigrationRecord } from '../../../../src/model/migration/migration-record.ts';
import {
  aHistory,
  aMember,
  aMemberView,
  anIntent,
  aQuorum,
  aSelf,
  CLUSTER,
  dataVolume,
  emptyVolume,
  formed,
  id,
  memberId,
  NOW_MS,
  running,
  UID,
} from '../../../support/member-view-fixture.ts';
import type { DecisionCase } from '../decision-case.ts';
import { aLearner } from '../membership/promotion-cases.ts';

export const STOPPED = { contact: { kind: 'refuses' } } as const;

export function aSourceMember(index: number, fields: Partial<ContactedMember> = {}): ContactedMember {
  return aMember(index, {
    id: id(`b${index}`),
    // The source uses the names of this cluster's Pods.
    name: `demo-${index}@source`,
    peerUrls: [`http://old-${index}:2380`],
    clientUrls: [`http://old-${index}:2379`],
    ...fields,
  });
}

export const SOURCE = [aSourceMember(0), aSourceMember(1), aSourceMember(2)];

export function inState(
  state: MigrationState,
  minor = 6,
  more: Partial<MigrationRecord> = {},
): Pick<MemberView, 'record'> {
  const members = SOURCE.map(({ name, peerUrls: [peerUrl = ''], clientUrls: [clientUrl = ''] }) => ({
    name,
    peerUrl,
    clientUrl,
  }));
  const migration = { ...newMigrationRecord([], 1, ''), state, minor, members, ...more };
  return { record: known({ record: formed({ maxLearners: 1 }), resourceVersion: '7', migration }, NOW_MS) };
}

/** Returns the view of ordinal 1 on an empty volume. */
function anEmpty(state: MigrationState, members: readonly ContactedMember[], minor = 6): MemberView {
  return aMemberView({
    ...inState(state, minor),
    volume: emptyVolume({ intent: { kind: 'join', memberId: null } }),
    voters: aQuorum(members),
  });
}

/** Returns the view of ordinal 1 as a learner that has caught up. */
function aCaughtUp(state: MigrationState, source = SOURCE, fields: Partial<MemberView> = {}): MemberView {
  return aLearner({
    ...inState(state),
    voters: aQuorum([...source, aMember(0), aMember(1, { isLearner: true })]),
    intent: anIntent({ replicas: 2 }),
    sourceConnections: 2,
    ...fields,
  });
}

/** Returns the view of ordinal 1 as a voter. The first of `members` leads. */
export function aVoter(state: MigrationState, members: readonly ContactedMember[]): MemberView {
  return aMemberView({
    ...inState(state),
    volume: dataVolume(),
    etcd: running({ leaderId: members[0]?.id ?? null }),
    voters: aQuorum(members),
    history: aHistory('serving'),
  });
}

export const LEADING = [aMember(1), aMember(0), aMember(2)];

export const MIGRATION_CASES: readonly DecisionCase[] = [
  {
    behaviour: 'does not join before the backup',
    view: anEmpty('BackingUp', SOURCE),
    expected: 'wait MigrationPreparing',
  },
  {
    behaviour: 'does not join before the lower ordinal votes',
    view: anEmpty('Joining', SOURCE),
    expected: 'wait MigrationTurn',
  },
  {
    behaviour: 'joins after the lower ordinal',
    view: anEmpty('Joining', [...SOURCE, aMember(0)]),
    expected: 'join-as-learner NotListed',
  },
  {
    behaviour: 'never joins a 3.4 source with 3.6',
    view: anEmpty('Joining', [...SOURCE, aMember(0)], 4),
    expected: 'wait MigrationVersionWrong',
  },
  {
    behaviour: 'never joins a source that was downgraded after the checks',
    view: anEmpty('Joining', [
      aSourceMember(0, { contact: { kind: 'answers', etcdVersion: '3.4.23' } }),
      ...SOURCE.slice(1),
      aMember(0),
    ]),
    expected: 'wait MigrationVersionWrong',
  },
  {
    behaviour: 'is promoted if the source keeps its majority',
    view: aCaughtUp('Joining'),
    expected: 'promote-self CaughtUp',
  },
  {
    behaviour: 'is not promoted before the source has connected',
    view: aCaughtUp('Joining', SOURCE, { sourceConnections: 1 }),
    expected: 'wait SourceCannotReachMe',
  },
  {
    behaviour: 'is not promoted if the source would lose its majority',
    view: aCaughtUp('Joining', SOURCE.slice(0, 2)),
    expected: 'wait CutoverAwaited',
  },
  {
    behaviour: 'is promoted after the confirmation',
    view: aCaughtUp('CuttingOver', SOURCE.slice(0, 2)),
    expected: 'promote-self CaughtUp',
  },
  {
    behaviour: 'is not promoted while the state of the migration is unknown',
    view: aCaughtUp('Joining', SOURCE, {
      self: aSelf({ isMigrating: true }),
      record: unknown('the API server is down'),
    }),
    expected: 'wait FormationUnknown',
  },
  {
    behaviour: 'leaves the leadership with the source until the confirmation',
    view: aVoter('Paused', [...SOURCE, aMember(1)]),
    expected: 'settled Serving',
  },
  {
    behaviour: 'takes the leadership after the confirmation',
    view: aVoter('CuttingOver', [...SOURCE, aMember(1), aMember(2)]),
    expected: 'hand-over TakingLeadership',
  },
  {
    behaviour: 'does not remove a source member that runs',
    view: aVoter('Retiring', [...LEADING, ...SOURCE]),
    expected: 'settled Serving',
  },
  {
    behaviour: 'does not remove a stopped source member before the cutover',
    view: aVoter('Paused', [aMember(1), aMember(0), ...SOURCE.slice(1), aSourceMember(0, STOPPED)]),
    expected: 'settled Serving',
  },
  {
    behaviour: 'hands the leadership back in an abort',
    view: aVoter('Aborting', [aMember(1), ...SOURCE]),
    expected: 'hand-over LeavingSource',
  },
  {
    behaviour: 'leaves the source in an abort',
    view: aVoter('Aborting', [...SOURCE, aMember(1)]),
    expected: 'remove-orphan LeavingSource',
  },
  {
    behaviour: 'stays in an abort while the source needs its vote',
    view: aVoter('Aborting', [
      aSourceMember(0),
      aSourceMember(1, STOPPED),
      aSourceMember(2, STOPPED),
      aMember(0),
      aMember(1),
    ]),
    expected: 'wait LeavingSource',
  },
  {
    behaviour: 'never joins again after an abort',
    view: anEmpty('Aborted', SOURCE),
    expected: 'wait MigrationAborted',
  },
  {
    behaviour: 'reports that etcd rejects its agent',
    view: aMemberView({ volume: dataVolume(), etcd: { kind: 'unresponsive', isDenied: true } }),
    expected: 'wait CredentialsMissing',
  },
  {
    behaviour: 'does not start on adopted data whose peer URL leads to another Pod',
    view: aMemberView({
      self: aSelf({ clusterUid: UID }),
      voters: { kind: 'silent', why: 'no member serves' },
      volume: {
        kind: 'readable',
        marker: { kind: 'none' },
        wal: { kind: 'present', clusterId: CLUSTER, memberId: memberId(1) },
        peers: new Map(
          [0, 1].map((ordinal) => [memberId(ordinal), `http://demo-${ordinal}.demo-headless:2380`]),
        ),
        prunable: 0,
      },
    }),
    expected: 'wait PeerUrlsForeign',
  },
];
