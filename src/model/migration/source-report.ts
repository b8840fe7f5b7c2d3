/** What a Pod in the Kubernetes cluster finds when it contacts the source of a migration. */

import * as v from 'valibot';
import { etcdIdSchema } from '../etcd-id-schema.ts';

const memberSchema = v.object({
  name: v.string(),
  isLearner: v.boolean(),
  peerUrl: v.string(),
  /** Why the peer port cannot be used from the Pod. Absent if it responded as a member of this cluster. */
  peerProblem: v.exactOptional(v.string()),
  /** The member's status, or why no client URL led to the member. */
  status: v.union([
    v.object({
      clientUrl: v.string(),
      version: v.string(),
      revision: v.number(),
      dbSizeBytes: v.number(),
      /** Active alarms, and other errors that etcd reports. */
      errors: v.array(v.string()),
    }),
    v.object({ problem: v.string() }),
  ]),
});

export const sourceReportSchema = v.variant('kind', [
  v.object({ kind: v.literal('unreachable'), why: v.string() }),
  /** The source has authentication enabled, and does not accept the credentials as root's. */
  v.object({ kind: v.literal('denied'), why: v.string() }),
  v.object({
    kind: v.literal('surveyed'),
    clusterId: etcdIdSchema,
    isAuthEnabled: v.boolean(),
    members: v.array(memberSchema),
  }),
]);

export type SourceReport = v.InferOutput<typeof sourceReportSchema>;
export type SurveyedSource = Extract<SourceReport, { kind: 'surveyed' }>;
export type SurveyedMember = SurveyedSource['members'][number];

/** Returns the statuses of the members that responded. */
export function statusesIn({ members }: SurveyedSource) {
  return members.flatMap(({ status }) => ('problem' in status ? [] : [status]));
}
