import assert from 'node:assert/strict';
import { it } from 'node:test';
import { type SurveyDeps, surveySource } from '../../../src/adapters/etcd/survey-source.ts';
import { aMember, CLUSTER, memberId } from '../../support/member-view-fixture.ts';

it('a survey asks a member again if authentication used up the deadline of the first call', async (t) => {
  const answered = <T>(value: T) => ({ kind: 'answered', value });
  const list = answered({ clusterId: CLUSTER, members: [aMember(0)] });
  const statuses = [
    { kind: 'unknown', why: 'Deadline exceeded' },
    answered({ memberId: memberId(0), version: '3.5.35', dbSizeBytes: 1, errors: [] }),
  ];
  const deps = {
    source: {
      checkAccess: async () => ({ kind: 'granted', isAuthEnabled: true }),
      confirmQuorum: async () => list,
    },
    members: { listMembers: async () => list },
    peers: { localMembers: async () => list },
    maintenance: { status: async () => statuses.shift() },
  } as unknown as SurveyDeps;
  const report = await surveySource(deps, ['http://source:2379'], () => true, t.signal);
  assert.partialDeepStrictEqual(report, { kind: 'surveyed', members: [{ status: { version: '3.5.35' } }] });
});
