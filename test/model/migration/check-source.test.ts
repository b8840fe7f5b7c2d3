import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import type { MigrationTarget } from '../../../src/model/migration/check-source.ts';
import { checkSource } from '../../../src/model/migration/check-source.ts';
import type {
  SourceReport,
  SurveyedMember,
  SurveyedSource,
} from '../../../src/model/migration/source-report.ts';
import { aSource, aSurveyedMember } from './source-fixture.ts';

const TARGET: MigrationTarget = {
  minor: 6,
  hasClientTls: false,
  peers: 'plain',
  quotaBytes: 2 ** 31,
  missingAuth: undefined,
};
const SECURE_PEERS = { peerUrl: 'https://old:2380' };

const withThird = (member: SurveyedMember): SurveyedSource => ({
  ...aSource(),
  members: [aSurveyedMember(0), aSurveyedMember(1), member],
});

const CASES: readonly (readonly [string, SourceReport, Partial<MigrationTarget>, string?])[] = [
  ['three healthy members', aSource(), {}],
  ['one member', { ...aSource(), members: [aSurveyedMember(0)] }, {}],
  ['two members', { ...aSource(), members: aSource().members.slice(1) }, {}, 'members'],
  ['a learner', withThird(aSurveyedMember(2, {}, { isLearner: true })), {}, 'members'],
  [
    'a member that is down',
    withThird(aSurveyedMember(2, {}, { status: { problem: 'refused' } })),
    {},
    'health',
  ],
  ['no response', { kind: 'unreachable', why: 'refused' }, {}, 'health'],
  ['an alarm', aSource({ errors: ['NOSPACE'] }), {}, 'alarms'],
  ['3.4 for members with 3.5', aSource({ version: '3.4.23' }), { minor: 5 }],
  ['3.4 for members with 3.6', aSource({ version: '3.4.23' }), {}, 'versions'],
  ['3.5 for members with 3.6', aSource({ version: '3.5.35' }), {}, 'versions'],
  ['3.6 for members with 3.5', aSource(), { minor: 5 }, 'versions'],
  ['3.3', aSource({ version: '3.3.27' }), { minor: 5 }, 'versions'],
  ['an unfinished upgrade', withThird(aSurveyedMember(2, { version: '3.7.3' })), {}, 'versions'],
  ['peer TLS on both sides', aSource({}, SECURE_PEERS), { peers: 'tls' }],
  ['peer auto-TLS on both sides', aSource({}, SECURE_PEERS), { peers: 'auto-tls' }],
  ['peer TLS only in the source', aSource({}, SECURE_PEERS), {}, 'TLS'],
  ['peer TLS only in the new members', aSource(), { peers: 'tls' }, 'TLS'],
  ['peer TLS on one member', withThird(aSurveyedMember(2, {}, SECURE_PEERS)), { peers: 'tls' }, 'TLS'],
  ['client TLS only in the source', aSource({ clientUrl: 'https://old:2379' }), {}, 'TLS'],
  ['a closed peer port', withThird(aSurveyedMember(2, {}, { peerProblem: 'timed out' })), {}, 'peer ports'],
  ['a wrong password', { kind: 'denied', why: 'invalid password' }, {}, 'authentication'],
  ['users that are kept', { ...aSource(), isAuthEnabled: true }, {}],
  [
    'users that would be deleted',
    { ...aSource(), isAuthEnabled: true },
    { missingAuth: 'Set it.' },
    'authentication',
  ],
  ['a database near the new quota', aSource({ dbSizeBytes: 2 ** 31 - 1 }), {}, 'quota'],
];

describe('the checks of a source', () => {
  for (const [situation, report, target, failure] of CASES) {
    it(`${failure === undefined ? 'accept' : `fail on ${failure} for`} ${situation}`, () => {
      const failed = checkSource(report, { ...TARGET, ...target }).filter(({ isPassed }) => !isPassed);
      assert.deepEqual(
        failed.map(({ about }) => about),
        failure === undefined ? [] : [failure],
      );
    });
  }
});
