import { APPLIED_KEY, formatAppliedIndexRecord } from '../../../model/applied-index-record.ts';
import { CONFIG_MAP } from '../../../resources/kubernetes-resource-kinds.ts';
import { objectNamesOf } from '../../../resources/object-names.ts';
import { planAppliedIndexes } from '../plan/plan-applied-index-recording.ts';
import type { ReconcileStep } from './run-reconcile-steps.ts';
import { CONTINUE, unlessChanged } from './run-reconcile-steps.ts';

/** Records the voters' applied indexes in the formation ConfigMap, and leaves its other keys unchanged. */
export const recordAppliedIndexes: ReconcileStep = async ({ observed, records, announce }, signal) => {
  const plan = planAppliedIndexes(observed);
  const { namespace, name, record } = observed;
  if (plan.kind === 'none' || record.kind !== 'present') {
    return CONTINUE;
  }
  const live = await records.read(CONFIG_MAP, { namespace, name: objectNamesOf(name).formation }, signal);
  if (live.kind !== 'done' || live.value.metadata.resourceVersion !== record.resourceVersion) {
    return unlessChanged('the formation ConfigMap', live);
  }
  const before = live.value['data'] as Readonly<Record<string, string>>;
  const data = { ...before, [APPLIED_KEY]: formatAppliedIndexRecord(plan.note) };
  const outcome = await records.update(CONFIG_MAP, { ...live.value, data }, signal);
  if (outcome.kind === 'done' && plan.kind === 'reset') {
    announce(
      'ClusterRolledBack',
      `The volumes of all members were rolled back to raft index ${plan.index}, and the cluster continues from there. The etcd revision has decreased, so restart all clients that watch or cache data.`,
    );
  }
  return unlessChanged('the formation ConfigMap', outcome);
};
