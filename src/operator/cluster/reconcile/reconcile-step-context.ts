import type {
  ObjectReader,
  ObjectWriter,
  RecordClient,
} from '../../../adapters/kube/object-client-interface.ts';
import type { ResolvedSpec } from '../../../resources/resolved-spec.ts';
import type { AppliedObjects } from '../../objects/skip-unchanged-applies.ts';
import type { ClusterObservation } from '../observe/observe-cluster.ts';
import type { OwnWrites } from '../observe/track-uncached-writes.ts';
import type { ClusterPlan } from '../plan/cluster-plan.ts';
import type { Announce } from '../plan/reconcile-result.ts';
import type { Step } from './run-reconcile-steps.ts';

/** The input of the reconcile steps. The observation and the plan date from before the first step. */
export type ReconcileContext = {
  readonly observed: ClusterObservation;
  readonly plan: ClusterPlan;
  readonly resolved: ResolvedSpec;
  readonly reader: Pick<ObjectReader, 'read' | 'list'>;
  readonly writer: ObjectWriter;
  readonly records: RecordClient;
  readonly applied: AppliedObjects;
  readonly own: OwnWrites;
  readonly announce: Announce;
};

export type ReconcileStep = Step<ReconcileContext>;
