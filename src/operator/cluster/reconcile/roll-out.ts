import { POD } from '../../../adapters/kube/resource-type.ts';
import { keyOfSet } from '../../../resources/kinds.ts';
import type { ReconcileStep } from './reconcile-step.ts';
import { CONTINUE, unlessChanged } from './step.ts';

/** Replaces the Pod that is next, if any. Its preStop hook hands leadership over. */
export const rollOut: ReconcileStep = {
  name: 'roll-out',
  run: async ({ observed, plan, writer, applied, own }, signal) => {
    const set = keyOfSet(observed.name);
    // The plan was made with a template that this reconcile has changed, so the next one decides.
    const isStale = applied.isAheadOf(observed.key, set, observed.markOf(set));
    // Somebody may have drained a node, or deleted another Pod, while this reconcile was at work.
    if (plan.rollout.kind !== 'replace' || isStale || observed.hasPodLeft()) {
      return CONTINUE;
    }
    const { name, uid } = plan.rollout.pod;
    const place = { namespace: observed.namespace, name };
    // Only this very Pod, not another one that has the same name by now.
    const outcome = await writer.remove(POD, place, { uid }, signal);
    if (outcome.kind === 'done') {
      own.noteRemoval(observed.key, uid);
    }
    return unlessChanged(`the removal of Pod ${name}`, outcome);
  },
};
