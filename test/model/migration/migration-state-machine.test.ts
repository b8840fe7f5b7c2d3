import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import type { MigrationState } from '../../../src/model/migration/migration-record.ts';
import { newMigrationRecord } from '../../../src/model/migration/migration-record.ts';
import type {
  MigrationFacts,
  MigrationStep,
  NewMember,
} from '../../../src/model/migration/migration-state-machine.ts';
import { nextMigrationStep } from '../../../src/model/migration/migration-state-machine.ts';
import { formed, id, unformed } from '../../support/member-view-fixture.ts';
import { aSource } from './source-fixture.ts';

const ENDPOINTS = ['http://old:2379'];
const SOURCE = [0, 1, 2].map((index) => ({
  name: `old-${index}`,
  peerUrl: `http://old-${index}:2380`,
  clientUrl: `http://old-${index}:2379`,
}));

/** The first member leads if it is a voter. */
function members(...states: readonly NewMember['state'][]): Pick<MigrationFacts, 'members'> {
  return {
    members: states.map((state, ordinal) => ({
      name: `new-${ordinal}`,
      state,
      isLeader: ordinal === 0 && state === 'voter',
      mayHaveVoted: state === 'voter',
      report: '',
    })),
  };
}

function stepFrom(state: MigrationState, facts: Partial<MigrationFacts>): MigrationStep {
  return nextMigrationStep(
    {
      ...newMigrationRecord(ENDPOINTS, 1, new Date(0).toISOString()),
      state,
      members: state === 'Checking' ? [] : SOURCE,
    },
    {
      ...{ nowMs: 1_000, request: 'Join', endpoints: ENDPOINTS, formation: unformed(), minor: 6 },
      ...{ listedSource: undefined, source: { passed: aSource() }, backup: undefined },
      ...members('empty', 'empty', 'empty'),
      ...facts,
    },
  );
}

const JOINED = members('voter', 'voter', 'ready-learner');
const VOTING = members('voter', 'voter', 'voter');
const ABORT = { request: 'Abort' } as const;

/** The last entry is the next state, or the reason for waiting. */
const CASES: readonly (readonly [MigrationState, string, Partial<MigrationFacts>, string])[] = [
  ['Checking', 'a check fails', { source: { reason: 'SourceUnfit', message: '' } }, 'SourceUnfit'],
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
    { ...ABORT, ...members('joining', 'empty', 'empty') },
    'Joining',
  ],
  ['Checking', 'the volumes have voted and no member serves', VOTING, 'SourceUnchecked'],
  ['Checking', 'a lost record was paused', { ...JOINED, listedSource: SOURCE }, 'Joining'],
  ['Checking', 'a lost record was committed', { ...VOTING, listedSource: SOURCE.slice(1) }, 'CuttingOver'],
  ['Checking', 'a lost record was complete', { ...VOTING, listedSource: [] }, 'Completed'],
  ['BackingUp', 'there is no backup', { backup: { reason: 'BackupMissing', message: '' } }, 'BackupMissing'],
  ['BackingUp', 'the backup is complete', {}, 'Joining'],
  ['Joining', 'the cutover is confirmed early', { request: 'CutOver' }, 'MembersJoining'],
  ['Joining', 'the members have joined', JOINED, 'Paused'],
  ['Paused', 'the user has not confirmed', JOINED, 'ConfirmationAwaited'],
  ['Paused', 'the user confirms', { ...JOINED, request: 'CutOver' }, 'CuttingOver'],
  [
    'Paused',
    'the user confirms while a member is down',
    { ...members('voter', 'unreported', 'ready-learner'), request: 'CutOver' },
    'Joining',
  ],
  ['Paused', 'the user aborts', { ...JOINED, ...ABORT }, 'Aborting'],
  ['CuttingOver', 'the user aborts too late', { ...VOTING, ...ABORT }, 'Retiring'],
  ['Retiring', 'the member list is unknown', VOTING, 'SourceMemberRuns'],
  ['Retiring', 'the source is removed', { ...VOTING, listedSource: [] }, 'Completed'],
  ['Aborting', 'a silent agent may still act', members('out', 'unreported', 'out'), 'MembersLeaving'],
  [
    'Aborting',
    'a silent agent can no longer act',
    { ...members('out', 'unreported', 'out'), nowMs: 60_000 },
    'Aborted',
  ],
  [
    'Aborting',
    'no agent has confirmed',
    { ...members('unreported', 'unreported', 'unreported'), nowMs: 60_000 },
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

  it('records the source, its lowest revision and its learner limit when the checks pass', () => {
    const step = stepFrom('Checking', {});
    assert.ok(step.kind === 'write');
    const { state, members, revision, minor } = step.migration;
    assert.deepEqual(
      { state, members, revision, minor },
      { state: 'BackingUp', members: SOURCE, revision: 100, minor: 6 },
    );
    assert.deepEqual(step.formation, formed({ maxLearners: 1 }));
  });
});
