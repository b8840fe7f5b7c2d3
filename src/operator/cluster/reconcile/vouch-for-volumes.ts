import { FORM_WITHOUT_KEY } from '../../../model/formation-record.ts';
import { formationConfigMap } from '../../../resources/config-map.ts';
import { CONFIG_MAP } from '../../../resources/kinds.ts';
import { planNewVolumes } from '../plan/new-volumes.ts';
import type { ReconcileStep } from './reconcile-step.ts';
import { CONTINUE, failed } from './step.ts';

/** Lets a new cluster be formed without members whose volumes are known to be new; the record itself stays as it is. */
export const vouchForVolumes: ReconcileStep = {
  name: 'new-volumes',
  run: async ({ observed, records, resolved }, signal) => {
    const plan = planNewVolumes(observed);
    if (plan.kind === 'none') {
      return CONTINUE;
    }
    if (plan.kind === 'early') {
      return { kind: 'wait', why: 'members of a new cluster are late', afterMs: plan.afterMs };
    }
    const notes = observed.record.kind === 'present' ? observed.record.notes : undefined;
    const object = formationConfigMap(resolved, plan.record, notes);
    const metadata = { ...object.metadata, resourceVersion: plan.resourceVersion };
    const data = { ...object.data, [FORM_WITHOUT_KEY]: plan.names.join(' ') };
    const outcome = await records.update(CONFIG_MAP, { ...object, metadata, data }, signal);
    // A conflict: somebody claimed the seed meanwhile, or a human has spoken.
    return outcome.kind === 'done' || outcome.kind === 'conflict'
      ? CONTINUE
      : failed('the formation record', outcome);
  },
};
