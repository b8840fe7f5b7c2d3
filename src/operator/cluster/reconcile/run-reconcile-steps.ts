/** The steps that apply a plan, and their possible results. */

import type { Failure, Outcome } from '../../../adapters/kube/api-call-outcome.ts';
import { failureText, isNamespaceTerminating } from '../../../adapters/kube/api-call-outcome.ts';
import type { ConditionReason } from '../../../api/condition-reasons.ts';
import type { Problem } from '../../../model/problem-reason-and-message.ts';
import { withRemedy } from '../../../resources/diagnosis/append-advice-to-message.ts';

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

export type Step<T> = {
  readonly name: string;
  readonly run: (context: T, signal: AbortSignal) => Promise<ReconcileStepResult>;
};

export const CONTINUE: ReconcileStepResult = { kind: 'continue' };

/**
 * Runs `steps` in order until one returns something other than `continue`. Returns the name and the result of that
 * step.
 */
export async function runSteps<T>(
  steps: readonly Step<T>[],
  context: T,
  signal: AbortSignal,
): Promise<{ readonly step: string; readonly end: ReconcileStepResult }> {
  for (const step of steps) {
    const end = await step.run(context, signal);
    if (end.kind !== 'continue') {
      return { step: step.name, end };
    }
  }
  return { step: '', end: CONTINUE };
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
  return failure.kind === 'refused' && !isTransient(failure.status)
    ? { kind: 'failed', why, problem: { reason: 'ObjectRefused', message: rejectionText(what, failure) } }
    : { kind: 'failed', why };
}

/** Returns whether the API server is only busy, or has not loaded its own objects yet. */
function isTransient(status: number): boolean {
  return status === 408 || status === 429;
}

function rejectionText(what: string, failure: Failure): string {
  return `${withRemedy(`Kubernetes rejected the request for ${what}: ${failureText(failure)}`)} The operator keeps retrying.`;
}
