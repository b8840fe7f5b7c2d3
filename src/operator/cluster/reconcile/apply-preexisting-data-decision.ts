import { ADOPTION_KEY } from '../../../model/adoption-record.ts';
import { planOldData } from '../plan/plan-preexisting-data-handling.ts';
import { replaceRecord } from './ensure-formation-config-map.ts';
import type { ReconcileStep } from './run-reconcile-steps.ts';
import { CONTINUE } from './run-reconcile-steps.ts';

/**
 * Writes the user's decision about old data to the formation record. The operator changes nothing else in the record.
 */
export const applyOldDataDecision: ReconcileStep = async (context, signal) => {
  const plan = planOldData(context.observed);
  if (plan.kind !== 'decided') {
    return CONTINUE;
  }
  const adoption = plan.adoption && { [ADOPTION_KEY]: JSON.stringify(plan.adoption) };
  return replaceRecord(context, plan, adoption, signal);
};
