import type { SurveyedMember, SurveyedSource } from '../../../src/model/migration/source-report.ts';
import { id } from '../../support/member-view-fixture.ts';

type Status = Extract<SurveyedMember['status'], { version: string }>;

export function aSurveyedMember(
  index: number,
  status: Partial<Status> = {},
  fields: Partial<SurveyedMember> = {},
): SurveyedMember {
  return {
    name: `old-${index}`,
    isLearner: false,
    peerUrl: `http://old-${index}:2380`,
    status: {
      clientUrl: `http://old-${index}:2379`,
      version: '3.6.16',
      revision: 100 + index,
      dbSizeBytes: 2 ** 20,
      errors: [],
      ...status,
    },
    ...fields,
  };
}

/** Returns a healthy source with three members. `status` and `fields` apply to all of them. */
export function aSource(status: Partial<Status> = {}, fields: Partial<SurveyedMember> = {}): SurveyedSource {
  return {
    kind: 'surveyed',
    clusterId: id('c1'),
    isAuthEnabled: false,
    members: [0, 1, 2].map((index) => aSurveyedMember(index, status, fields)),
  };
}
