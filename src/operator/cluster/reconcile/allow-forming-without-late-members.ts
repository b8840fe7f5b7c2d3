import { FORM_WITHOUT_KEY } from '../../../model/cluster-formation-record.ts';
import { planNewVolumes } from '../plan/plan-forming-without-late-members.ts';
import { replaceRecord } from './ensure-formation-config-map.ts';
import type { ReconcileStep } from './run-reconcile-steps.ts';
import { CONTINUE } from './run-reconcile-steps.ts';

/**
 * Allows a new cluster to form without the members whose volumes are known to be new. Writes their names to the
 * formation ConfigMap, and leaves the record itself unchanged.
 */
export const confirmNewVolumes: ReconcileStep = async (context, signal) => {
  const plan = planNewVolumes(context.observed);
  if (plan.kind === 'none') {
    return CONTINUE;
  }
  if (plan.kind === 'early') {
    return {
      kind: 'wait',
      why: 'waiting for all members of the new cluster to report whether their volumes are empty',
      afterMs: plan.afterMs,
    };
  }
  return replaceRecord(context, plan, { [FORM_WITHOUT_KEY]: plan.names.join(' ') }, signal);
};
