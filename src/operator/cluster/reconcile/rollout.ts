import { POD } from '../../../adapters/kube/resource-type.ts';
import { keyOfSet } from '../../../resources/kubernetes-resource-kinds.ts';
import type { ObservedPod } from '../../../resources/read/observed-cluster.ts';
import type { ReconcileContext, ReconcileStep, ReconcileStepResult } from './run-reconcile-steps.ts';
import { CONTINUE, unlessChanged } from './run-reconcile-steps.ts';

/** Replaces the next Pod of a rollout, if there is one. The Pod's preStop hook transfers leadership. */
export const rollOut: ReconcileStep = async (context, signal) => {
  const { rollout } = context.plan;
  return rollout.kind !== 'replace' || isStale(context)
    ? CONTINUE
    : deleteMemberPod(context, rollout.pod, signal);
};

/**
 * Returns whether the observation is too old to take a member down: this reconcile has changed the template, or a Pod
 * has left meanwhile, as in a drain. The next reconcile then decides.
 */
export function isStale({ observed, applied }: ReconcileContext): boolean {
  const set = keyOfSet(observed.name);
  return applied.isAheadOf(observed.key, set, observed.markOf(set)) || observed.hasPodLeft();
}

/** Deletes a Pod, and makes later reconciles see it as terminating even if the cache does not show that yet. */
export async function deleteMemberPod(
  { observed, writer, own }: Pick<ReconcileContext, 'observed' | 'writer' | 'own'>,
  { name, uid }: ObservedPod,
  signal: AbortSignal,
): Promise<ReconcileStepResult> {
  // The UID precondition protects a newer Pod with the same name.
  const outcome = await writer.remove(POD, { namespace: observed.namespace, name }, { uid }, signal);
  if (outcome.kind === 'done') {
    own.recordRemoval(observed.key, uid);
  }
  return unlessChanged(`the deletion of Pod ${name}`, outcome);
}
