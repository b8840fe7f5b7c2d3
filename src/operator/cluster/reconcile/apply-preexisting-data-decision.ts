import { ADOPTION_KEY } from '../../../model/adoption-record.ts';
import { formationConfigMap } from '../../../resources/config-map.ts';
import { CONFIG_MAP } from '../../../resources/kubernetes-resource-kinds.ts';
import { planOldData } from '../plan/plan-preexisting-data-handling.ts';
import type { ReconcileStep } from './reconcile-step-context.ts';
import { CONTINUE, failed } from './run-reconcile-steps.ts';

/**
 * Writes the user's decision about old data to the formation record. The operator changes nothing else in the record.
 */
export const applyOldDataDecision: ReconcileStep = {
  name: 'old-data',
  run: async ({ observed, records, resolved }, signal) => {
    const plan = planOldData(observed);
    if (plan.kind !== 'decided') {
      return CONTINUE;
    }
    const notes = observed.record.kind === 'present' ? observed.record.notes : undefined;
    const adoption = plan.adoption && { [ADOPTION_KEY]: JSON.stringify(plan.adoption) };
    const object = formationConfigMap(resolved, plan.record, { ...notes, ...adoption });
    const metadata = { ...object.metadata, resourceVersion: plan.resourceVersion };
    const outcome = await records.update(CONFIG_MAP, { ...object, metadata }, signal);
    // A conflict means that an agent updated the record in the meantime. The next reconcile decides again.
    return outcome.kind === 'done' || outcome.kind === 'conflict'
      ? CONTINUE
      : failed('the formation ConfigMap', outcome);
  },
};
