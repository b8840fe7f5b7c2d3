import type { ExternalReason } from '../../api/condition-reasons.ts';
import type { QuorateReason, Symptom } from '../../resources/diagnosis/diagnosis-entry-types.ts';

/** A problem of a cluster, before the diagnosis table has added a summary and a command. */
export type ClusterProblem = Symptom & {
  /** A reason from one of quorate's lists, or a reason that was read from a status or an Event. */
  readonly reason: QuorateReason | ExternalReason;
};
