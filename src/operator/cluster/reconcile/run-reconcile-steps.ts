/** The steps that apply a plan, and their possible results. */

import type { RequeueAt } from '../../../adapters/controller-runtime/queue/work-queue.ts';
import {
  type Failure,
  failureText,
  isNamespaceTerminating,
  isRejection,
  type Outcome,
} from '../../../adapters/kube/api-call-outcome.ts';
import type {
  ObjectReader,
  ObjectWriter,
  RecordClient,
  RemoveOptions,
} from '../../../adapters/kube/object-client-interface.ts';
import type { ResourceType } from '../../../adapters/kube/resource-type.ts';
import type { ConditionReason } from '../../../api/condition-reasons.ts';
import type { Problem } from '../../../model/problem-reason-and-message.ts';
import { withRemedy } from '../../../resources/diagnosis/look-up-problem-advice.ts';
import type { ResolvedSpec } from '../../../resources/resolved-spec.ts';
import type { CronSpread } from '../../objects/cron-spread.ts';
import type { ClusterObservation } from '../observe/observe-cluster.ts';
import type { Announce, ClusterPlan } from '../plan/cluster-plan.ts';
import type { ClusterState } from './cluster-state.ts';
import type { UpgradeDecision } from './upgrade-turns.ts';

export type ReconcileStepResult =
  | { readonly kind: 'continue' }
  /** The later steps must wait. The next reconcile runs on the next change, or after `afterMs`. */
  | {
      readonly kind: 'wait';
      readonly why: string;
      readonly afterMs: number;
      /** Shown in the status, for waits that are not brief. */
      readonly awaited?: Problem<ConditionReason>;
    }
  /** Retried with backoff. `problem` is shown in the status, because it may require manual intervention. */
  | { readonly kind: 'failed'; readonly why: string; readonly problem?: Problem<ConditionReason> };

/** The input of every step, including those of a deletion. The observation dates from before the first step. */
export type StepContext = {
  readonly observed: ClusterObservation;
  readonly reader: Pick<ObjectReader, 'read' | 'list'>;
  readonly writer: ObjectWriter;
  readonly records: RecordClient;
  readonly announce: Announce;
  readonly requeueAt: RequeueAt;
};

/** The input of the steps that apply a plan. */
export type ReconcileContext = StepContext & {
  readonly plan: ClusterPlan;
  readonly resolved: ResolvedSpec;
  readonly state: ClusterState;
  /** Undefined if the plan keeps the StatefulSet as it is. */
  readonly upgrade: UpgradeDecision | undefined;
  readonly defragSpread: Pick<CronSpread, 'lineOf'>;
};

export type Step<T = StepContext> = (context: T, signal: AbortSignal) => Promise<ReconcileStepResult>;
export type ReconcileStep = Step<ReconcileContext>;
/** A step, with the name under which its waits and failures are logged. */
export type NamedStep<T = StepContext> = readonly [name: string, run: Step<T>];

/** The name and the result of the step at which a list of steps stopped. */
export type StepsOutcome = { readonly step: string; readonly end: ReconcileStepResult };

export const CONTINUE: ReconcileStepResult = { kind: 'continue' };

/** Runs `steps` in order until one returns something other than `continue`. */
export async function runSteps<T>(
  steps: readonly NamedStep<T>[],
  context: T,
  signal: AbortSignal,
): Promise<StepsOutcome> {
  for (const [step, run] of steps) {
    const end = await run(context, signal);
    if (end.kind !== 'continue') {
      return { step, end };
    }
  }
  return { step: '', end: CONTINUE };
}

/** Calls `act` for one item after another, until it returns something other than `continue`. */
export async function runForEach<T>(
  items: readonly T[],
  act: (item: T) => Promise<ReconcileStepResult>,
): Promise<ReconcileStepResult> {
  for (const item of items) {
    const end = await act(item);
    if (end.kind !== 'continue') {
      return end;
    }
  }
  return CONTINUE;
}

/** Deletes an object in the cluster's namespace. `what` replaces the noun phrase that a failure is reported with. */
export async function deleteObject(
  { observed: { namespace }, writer }: DeletionContext,
  type: ResourceType,
  { name, ...options }: RemoveOptions & { readonly name: string },
  signal: AbortSignal,
  what = `the deletion of ${type.kind} ${name}`,
): Promise<ReconcileStepResult> {
  return unlessChanged(what, await writer.remove(type, { namespace, name }, options, signal));
}

type DeletionContext = {
  readonly observed: Pick<ClusterObservation, 'namespace'>;
  readonly writer: Pick<ObjectWriter, 'remove'>;
};

/** Makes the later steps wait, and shows the reason in the status. */
export function waitFor(reason: ConditionReason, message: string, afterMs: number): ReconcileStepResult {
  return { kind: 'wait', why: message, afterMs, awaited: { reason, message } };
}

/**
 * Returns the result of a write that can race with other writers. If the object is gone or has changed, the steps
 * continue, and the next reconcile decides again.
 */
export function unlessChanged(what: string, outcome: Outcome<unknown>): ReconcileStepResult {
  return outcome.kind === 'done' || outcome.kind === 'not-found' || outcome.kind === 'conflict'
    ? CONTINUE
    : failed(what, outcome);
}

/** Fails a step with a problem that is shown in the status. */
export function blockedBy(problem: Problem<ConditionReason>): ReconcileStepResult {
  return { kind: 'failed', why: problem.message, problem };
}

/** How long to wait in a terminating namespace. The cluster is about to be deleted along with the namespace. */
const NAMESPACE_TERMINATING_MS = 5_000;

/** Returns the result of a step whose API request failed. `what` is a noun phrase for the object or the operation. */
export function failed(what: string, failure: Failure): ReconcileStepResult {
  if (isNamespaceTerminating(failure)) {
    return { kind: 'wait', why: 'the namespace is being deleted', afterMs: NAMESPACE_TERMINATING_MS };
  }
  const why = `${what}: ${failureText(failure)}`;
  return isRejection(failure)
    ? { kind: 'failed', why, problem: { reason: 'ObjectRefused', message: rejectionText(what, failure) } }
    : { kind: 'failed', why };
}

function rejectionText(what: string, failure: Failure): string {
  return `${withRemedy(`Kubernetes rejected the request for ${what}: ${failureText(failure)}`)} The operator keeps retrying.`;
}

/** Returns the problem for a name conflict. `what` is the kind and name of an object that belongs to another owner. */
export function nameTaken(what: string): Problem<'NameTaken'> {
  return {
    reason: 'NameTaken',
    message: `${what} already exists and does not belong to this cluster. The operator does not modify it. Use a different name for the cluster.`,
  };
}
