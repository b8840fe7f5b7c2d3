import { POD } from '../../../adapters/kube/resource-type.ts';
import { keyOfSet } from '../../../resources/kubernetes-resource-kinds.ts';
import type { ReconcileStep } from './reconcile-step-context.ts';
import { CONTINUE, unlessChanged } from './run-reconcile-steps.ts';

/** Replaces the next Pod of a rollout, if there is one. The Pod's preStop hook transfers leadership. */
export const rollOut: ReconcileStep = {
  name: 'roll-out', // prose-check: allow (logged step name)
  run: async ({ observed, plan, writer, applied, own }, signal) => {
    const set = keyOfSet(observed.name);
    // If this reconcile changed the template, the plan is outdated, and the next reconcile decides.
    const isStale = applied.isAheadOf(observed.key, set, observed.markOf(set));
    // A node may have been drained, or another Pod deleted, during this reconcile.
    if (plan.rollout.kind !== 'replace' || isStale || observed.hasPodLeft()) {
      return CONTINUE;
    }
    const { name, uid } = plan.rollout.pod;
    const place = { namespace: observed.namespace, name };
    // The UID precondition protects a newer Pod with the same name.
    const outcome = await writer.remove(POD, place, { uid }, signal);
    if (outcome.kind === 'done') {
      own.recordRemoval(observed.key, uid);
    }
    return unlessChanged(`the deletion of Pod ${name}`, outcome);
  },
};
