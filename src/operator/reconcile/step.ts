/** The steps in which a plan is carried out, and how each can end. */

import type { ConditionReason } from '../../api/condition-reasons.ts';
import type { Failure, Outcome } from '../../kube/outcome.ts';
import { failureText, isNamespaceTerminating } from '../../kube/outcome.ts';
import type { Problem } from '../../model/problem.ts';
import { withRemedy } from '../members/remedies.ts';

export type StepEnd =
  | { readonly kind: 'continue' }
  /** The steps after it have to wait. The next reconcile comes with a change, or after this time. */
  | {
      readonly kind: 'wait';
      readonly why: string;
      readonly afterMs: number;
      /** Shown in status, where it takes longer than a moment. */
      readonly awaited?: Problem<ConditionReason>;
    }
  /** Tried again, after a longer wait each time. `problem` is shown in status, since it may need a human. */
  | { readonly kind: 'failed'; readonly why: string; readonly problem?: Problem<ConditionReason> };

export type Step<T> = {
  readonly name: string;
  readonly run: (context: T, signal: AbortSignal) => Promise<StepEnd>;
};

export const CONTINUE: StepEnd = { kind: 'continue' };

/** Runs `steps` in order until one does not end with `continue`. Returns the name of that step, and how it ended. */
export async function runSteps<T>(
  steps: readonly Step<T>[],
  context: T,
  signal: AbortSignal,
): Promise<{ readonly step: string; readonly end: StepEnd }> {
  for (const step of steps) {
    const end = await step.run(context, signal);
    if (end.kind !== 'continue') {
      return { step: step.name, end };
    }
  }
  return { step: '', end: CONTINUE };
}

/**
 * How a change ends that others may have made impossible: if the object is gone or has changed, the next reconcile
 * decides anew.
 */
export function unlessChanged(what: string, outcome: Outcome<unknown>): StepEnd {
  return outcome.kind === 'done' || outcome.kind === 'not-found' || outcome.kind === 'conflict'
    ? CONTINUE
    : failed(what, outcome);
}

/** Ends a step with a problem that is shown in status. */
export function blockedBy(problem: Problem<ConditionReason>): StepEnd {
  return { kind: 'failed', why: problem.message, problem };
}

/** The cluster itself is deleted with its namespace, if it is not yet. */
const NAMESPACE_ENDS_MS = 5_000;

/** Ends a step whose call to the API server failed. */
export function failed(what: string, failure: Failure): StepEnd {
  if (isNamespaceTerminating(failure)) {
    return { kind: 'wait', why: 'the namespace is being deleted', afterMs: NAMESPACE_ENDS_MS };
  }
  const why = `${what}: ${failureText(failure)}`;
  return failure.kind === 'refused' && !isPassing(failure.status)
    ? { kind: 'failed', why, problem: { reason: 'ObjectRefused', message: refusalText(what, failure) } }
    : { kind: 'failed', why };
}

/** Whether the server is only busy, or has not loaded its own objects yet. */
function isPassing(status: number): boolean {
  return status === 408 || status === 429;
}

function refusalText(what: string, failure: Failure): string {
  return `${withRemedy(`Kubernetes refuses ${what}: ${failureText(failure)}`)} It is tried again until it is accepted.`;
}
