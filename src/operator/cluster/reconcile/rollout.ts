import { POD } from '../../../adapters/kube/resource-type.ts';
import { keyOfSet } from '../../../resources/kubernetes-resource-kinds.ts';
import type { ObservedPod } from '../../../resources/read/observed-cluster.ts';
import type { ReconcileContext, ReconcileStep } from './reconcile-step-context.ts';
import type { ReconcileStepResult } from './run-reconcile-steps.ts';
import { CONTINUE, unlessChanged } from './run-reconcile-steps.ts';

/** Replaces the next Pod of a rollout, if there is one. The Pod's preStop hook transfers leadership. */
export const rollOut: ReconcileStep = {
  name: 'roll-out', // prose-check: allow (logged step name)
  run: async (context, signal) => {
    const { observed, plan, applied } = context;
    const set = keyOfSet(observed.name);
    // If this reconcile changed the template, the plan is outdated, and the next reconcile decides.
    const isStale = applied.isAheadOf(observed.key, set, observed.markOf(set));
    // A node may have been drained, or another Pod deleted, during this reconcile.
    if (plan.rollout.kind !== 'replace' || isStale || observed.hasPodLeft()) {
      return CONTINUE;
    }
    return deleteMemberPod(context, plan.rollout.pod, signal);
  },
};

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
