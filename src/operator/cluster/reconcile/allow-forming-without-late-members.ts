import { FORM_WITHOUT_KEY } from '../../../model/cluster-formation-record.ts';
import { formationConfigMap } from '../../../resources/config-map.ts';
import { CONFIG_MAP } from '../../../resources/kubernetes-resource-kinds.ts';
import { planNewVolumes } from '../plan/plan-forming-without-late-members.ts';
import type { ReconcileStep } from './reconcile-step-context.ts';
import { CONTINUE, failed } from './run-reconcile-steps.ts';

/**
 * Allows a new cluster to form without the members whose volumes are known to be new. Writes their names to the
 * formation ConfigMap, and leaves the record itself unchanged.
 */
export const confirmNewVolumes: ReconcileStep = {
  name: 'new-volumes',
  run: async ({ observed, records, resolved }, signal) => {
    const plan = planNewVolumes(observed);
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
    const notes = observed.record.kind === 'present' ? observed.record.notes : undefined;
    const object = formationConfigMap(resolved, plan.record, notes);
    const metadata = { ...object.metadata, resourceVersion: plan.resourceVersion };
    const data = { ...object.data, [FORM_WITHOUT_KEY]: plan.names.join(' ') };
    const outcome = await records.update(CONFIG_MAP, { ...object, metadata, data }, signal);
    // A conflict means that an agent claimed the seed role, or a user edited the ConfigMap, in the meantime.
    return outcome.kind === 'done' || outcome.kind === 'conflict'
      ? CONTINUE
      : failed('the formation ConfigMap', outcome);
  },
};
