import { formationConfigMap } from '../../../resources/config-map.ts';
import { CONFIG_MAP } from '../../../resources/kinds.ts';
import { planOldData } from '../plan/old-data.ts';
import type { ReconcileStep } from './reconcile-step.ts';
import { CONTINUE, failed } from './step.ts';

/**
 * Writes into the formation record what a human has decided about old data. The operator never changes anything else
 * in it.
 */
export const settleOldData: ReconcileStep = {
  name: 'old-data',
  run: async ({ observed, records, resolved }, signal) => {
    const plan = planOldData(observed);
    if (plan.kind !== 'decided') {
      return CONTINUE;
    }
    const notes = observed.record.kind === 'present' ? observed.record.notes : undefined;
    const object = formationConfigMap(resolved, plan.record, notes);
    const metadata = { ...object.metadata, resourceVersion: plan.resourceVersion };
    const outcome = await records.update(CONFIG_MAP, { ...object, metadata }, signal);
    // A conflict means that an agent has written it meanwhile; the next reconcile decides anew.
    return outcome.kind === 'done' || outcome.kind === 'conflict'
      ? CONTINUE
      : failed('the formation record', outcome);
  },
};
