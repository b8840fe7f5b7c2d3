import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import type {
  ConfirmedMember,
  MigrationFacts,
  MigrationStep,
  NewMember,
} from '../../../src/model/migration/migration-facts.ts';
import type { MigrationRecord, MigrationState } from '../../../src/model/migration/migration-record.ts';
import {
  migrationInEffect,
  newMigrationRecord,
  parseMigrationRecord,
} from '../../../src/model/migration/migration-record.ts';
import { nextMigrationStep } from '../../../src/model/migration/migration-state-machine.ts';
import { CLUSTER, formed, id, unformed } from '../../support/member-view-fixture.ts';
import { aSource } from './source-fixture.ts';

const ENDPOINTS = ['http://old:2379'];
const SOURCE = [0, 1, 2].map((index) => ({
  name: `old-${index}`,
  peerUrl: `http://old-${index}:2380`,
  clientUrl: `http://old-${index}:2379`,
}));

type Situation = Partial<MigrationFacts> & { readonly record?: Partial<MigrationRecord> };

/** `source` says whether each listed source member responds. The first new member leads if it is a voter. */
function cluster(states: readonly NewMember['state'][], source = [true, true, true]) {
  const members = states.map((state, ordinal) => ({
    name: `new-${ordinal}`,
    state,
    report: '',
    isAgentOutdated: false,
    hasData: !['unreported', 'empty', 'out'].includes(state),
    mayHaveVoted: state === 'voter',
  }));
  const listed: ConfirmedMember[] = [
    ...SOURCE.slice(0, source.length).map((member, at) => ({
      ...member,
      ordinal: undefined,
      isLearner: false,
      isLeader: false,
      responds: source[at],
    })),
    ...members.flatMap(({ name, state, hasData }, ordinal) =>
      hasData
        ? {
            name,
            peerUrl: '',
            clientUrl: '',
            ordinal,
            isLearner: state !== 'voter',
            isLeader: ordinal === 0,
            responds: true,
          }
        : [],
    ),
  ];
  return { members, listed };
}

function stepFrom(state: MigrationState, { record, ...facts }: Situation): MigrationStep {
  const isChecked = state !== 'Checking';
  return nextMigrationStep(
    {
      ...newMigrationRecord(ENDPOINTS, 1, new Date(0).toISOString()),
      state,
      ...(isChecked && {
        members: SOURCE,
        size: 3,
        clusterId: CLUSTER,
        released: [],
        isUntouched: state === 'BackingUp',
      }),
      ...record,
    },
    {
      nowMs: 1_000,
      request: 'Join',
      isDeleting: false,
      released: [],
      endpoints: ENDPOINTS,
      minor: 6,
      revision: 0,
      formation: isChecked ? formed() : unformed(),
      source: { passed: aSource() },
      backup: undefined,
      ...cluster(['empty', 'empty', 'empty']),
      ...facts,
    },
  );
}

const JOINED = cluster(['voter', 'voter', 'ready-learner']);
const VOTERS = ['voter', 'voter', 'voter'] as const;
const VOTING = cluster(VOTERS);
const ABORT = { request: 'Abort' } as const;
const CUT_OVER = { request: 'CutOver' } as const;
const DELETING = { isDeleting: true };
const UNCONFIRMED = { listed: undefined };
const RECREATED = { formation: formed() };
const UNFIT = { source: { reason: 'SourceUnfit', message: '' } } as const;
const LATER = { nowMs: 60_000 };
const RELEASED = { released: ['old-2'], record: { released: ['http://old-2:2380'] } };

/** The last entry is the next state, or the reason for waiting. */
const CASES: readonly (readonly [MigrationState, string, Situation, string])[] = [
  ['Checking', 'a check fails', UNFIT, 'SourceUnfit'],
  [
    'Checking',
    'the record has another cluster ID',
    { formation: { ...formed(), phase: 'Formed', clusterId: id('cf') } },
    'SourceUnfit',
  ],
  ['Checking', 'the user aborts', ABORT, 'Aborted'],
  [
    'Checking',
    'the user aborts a lost record that had a learner',
    { ...ABORT, ...RECREATED, ...cluster(['ready-learner', 'empty', 'empty']) },
    'Aborting',
  ],
  [
    'Checking',
    'the user aborts a lost record whose source is unknown',
    { ...ABORT, ...RECREATED, ...UNFIT },
    'SourceUnfit',
  ],
  [
    'Checking',
    'the volumes have voted and no member serves',
    { ...VOTING, ...UNCONFIRMED },
    'SourceUnchecked',
  ],
  ['Checking', 'a lost record was paused', JOINED, 'Joining'],
  ['Checking', 'a lost record was committed', cluster(VOTERS, [true, true]), 'CuttingOver'],
  ['Checking', 'a lost record was complete', cluster(VOTERS, []), 'Completed'],
  ['BackingUp', 'there is no backup', { backup: { reason: 'BackupMissing', message: '' } }, 'BackupMissing'],
  ['BackingUp', 'the backup is complete', {}, 'Joining'],
  ['BackingUp', 'the source fails a check after the backup', UNFIT, 'Checking'],
  ['BackingUp', 'the cluster is deleted', DELETING, 'Aborted'],
  ['Joining', 'the cutover is confirmed early', CUT_OVER, 'MembersJoining'],
  ['Joining', 'the members have joined', JOINED, 'Paused'],
  [
    'Joining',
    'the Pods serve, but are not listed',
    { ...JOINED, listed: cluster([]).listed },
    'MembersJoining',
  ],
  ['Joining', 'the source has shrunk', cluster(['voter', 'ready-learner', 'empty'], [true, true]), 'Paused'],
  ['Paused', 'the user has not confirmed', JOINED, 'ConfirmationAwaited'],
  ['Paused', 'the user confirms', { ...JOINED, ...CUT_OVER }, 'CuttingOver'],
  [
    'Paused',
    'the user confirms without a quorum',
    { ...JOINED, ...CUT_OVER, ...UNCONFIRMED },
    'SourceUnchecked',
  ],
  [
    'Paused',
    'the user confirms while a member is down',
    { ...cluster(['voter', 'unreported', 'ready-learner']), ...CUT_OVER },
    'Joining',
  ],
  [
    'Paused',
    'the user confirms with agents of an earlier release',
    { ...JOINED, ...CUT_OVER, members: JOINED.members.map((each) => ({ ...each, isAgentOutdated: true })) },
    'MembersJoining',
  ],
  ['Paused', 'the user aborts', { ...JOINED, ...ABORT }, 'Aborting'],
  [
    'Paused',
    'the user confirms after the source has lost data',
    { ...JOINED, ...CUT_OVER, record: { lost: 'x' } },
    'SourceDataLost',
  ],
  ['CuttingOver', 'the user aborts too late', { ...VOTING, ...ABORT }, 'Retiring'],
  ['CuttingOver', 'the list has too few new voters', { ...VOTING, listed: JOINED.listed }, 'CuttingOver'],
  ['Retiring', 'the member list is unknown', { ...VOTING, ...UNCONFIRMED }, 'SourceMemberRuns'],
  ['Retiring', 'the source is removed', cluster(VOTERS, []), 'Completed'],
  ['Retiring', 'the cluster is deleted while the source is intact', { ...VOTING, ...DELETING }, 'Aborting'],
  [
    'Retiring',
    'the cluster is deleted after a release',
    { ...VOTING, ...DELETING, ...RELEASED },
    'SourceMemberRuns',
  ],
  [
    'Retiring',
    'the user hands a deleted cluster back',
    { ...cluster(VOTERS, [true]), ...DELETING, ...ABORT },
    'Aborting',
  ],
  [
    'Retiring',
    'the user hands it back to a stopped source',
    { ...cluster(VOTERS, [false]), ...DELETING, ...ABORT },
    'SourceMemberRuns',
  ],
  ['Aborting', 'a silent agent may still act', cluster(['out', 'unreported', 'out']), 'MembersLeaving'],
  [
    'Aborting',
    'a silent agent can no longer act',
    { ...cluster(['out', 'unreported', 'out']), ...LATER },
    'Aborted',
  ],
  [
    'Aborting',
    'no agent has confirmed',
    { ...cluster(['unreported', 'unreported', 'unreported']), ...LATER },
    'MembersLeaving',
  ],
  [
    'Aborting',
    'a new member is still listed',
    { ...cluster(['out', 'out', 'out']), listed: JOINED.listed },
    'MembersLeaving',
  ],
];

describe('a migration', () => {
  for (const [state, situation, facts, expected] of CASES) {
    it(`in ${state} gives ${expected} if ${situation}`, () => {
      const step = stepFrom(state, facts);
      assert.equal(step.kind === 'wait' ? step.awaited.reason : step.migration.state, expected);
    });
  }

  it('records the source, its lowest revision, its learner limit and the size when the checks pass', () => {
    const step = stepFrom('Checking', {});
    assert.ok(step.kind === 'write');
    const { state, members, revision, minor, size } = step.migration;
    assert.deepEqual(
      { state, members, revision, minor, size },
      { state: 'BackingUp', members: SOURCE, revision: 100, minor: 6, size: 3 },
    );
    assert.deepEqual(step.formation, formed({ maxLearners: 1 }));
  });

  it('reports the majority of the source only while enough of its members respond', () => {
    const messageWith = (source: boolean[]) => {
      const step = stepFrom('Paused', cluster(['voter', 'voter', 'ready-learner'], source));
      return step.kind === 'wait' ? step.awaited.message : '';
    };
    assert.match(messageWith([true, true, true]), /still has a majority on its own/);
    assert.match(messageWith([true, false, true]), /only 2 of the 5 voters .* old-1 does not respond/);
  });

  it('names no member to stop while another member of the source is down', () => {
    const step = stepFrom('Retiring', cluster(VOTERS, [false, true, true]));
    assert.ok(step.kind === 'wait');
    assert.deepEqual([step.awaited.memberToStop, step.awaited.memberToRelease], [undefined, 'old-0']);
  });

  it('passes only released members on to the agents, and takes a release back', () => {
    const releasedAfter = (situation: Situation) => {
      const step = stepFrom('Retiring', { ...VOTING, ...situation });
      return step.kind === 'write' && step.migration.released;
    };
    assert.deepEqual(releasedAfter({ released: ['old-2', 'new-0', 'typo'] }), ['http://old-2:2380']);
    assert.deepEqual(releasedAfter({ ...RELEASED, released: [] }), []);
  });

  it('completes a record of the first release without changing its state', () => {
    const first = {
      format: 1,
      state: 'Paused',
      since: '2026-01-01T00:00:00.000Z',
      generation: 1,
      endpoints: ENDPOINTS,
      members: SOURCE,
      revision: 7,
      minor: 6,
    };
    const record = parseMigrationRecord(JSON.stringify(first));
    assert.ok(!('invalid' in record));
    const step = nextMigrationStep(record, {
      nowMs: 0,
      request: 'Join',
      isDeleting: false,
      released: [],
      endpoints: ENDPOINTS,
      minor: 6,
      revision: 0,
      ...JOINED,
      ...UNFIT,
      formation: formed(),
      backup: undefined,
    });
    assert.deepEqual(step.kind === 'write' && step.migration, { ...first, size: 3, clusterId: CLUSTER });
  });

  it('continues after a restore that was rolled back, and ends with one that was not', () => {
    const migration = {
      ...newMigrationRecord(ENDPOINTS, 1, ''),
      state: 'Retiring',
      clusterId: CLUSTER,
    } as const;
    assert.equal(migrationInEffect({ migration, record: { generation: 3, clusterId: CLUSTER } }), migration);
    assert.equal(migrationInEffect({ migration, record: { generation: 2, clusterId: 'cf' } }), undefined);
  });
});
