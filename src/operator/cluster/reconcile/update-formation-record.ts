/** The steps that update the formation ConfigMap of a cluster by compare-and-swap. */

import type { KubeMetadata } from '../../../adapters/kube/kubernetes-models.ts';
import { ADOPTION_KEY } from '../../../model/adoption-record.ts';
import { APPLIED_KEY, formatAppliedIndexRecord } from '../../../model/applied-index-record.ts';
import { FORM_WITHOUT_KEY, type FormationRecord } from '../../../model/cluster-formation-record.ts';
import { formationConfigMap } from '../../../resources/config-map.ts';
import { CONFIG_MAP } from '../../../resources/kubernetes-resource-kinds.ts';
import { objectNamesOf } from '../../../resources/object-names.ts';
import { planAppliedIndexes } from '../plan/plan-applied-index-recording.ts';
import { planFormingWithoutLateMembers } from '../plan/plan-forming-without-late-members.ts';
import { planOldData } from '../plan/plan-preexisting-data-handling.ts';
import {
  CONTINUE,
  failed,
  type ReconcileContext,
  type ReconcileStep,
  type ReconcileStepResult,
  unlessChanged,
} from './run-reconcile-steps.ts';

/**
 * Allows a new cluster to form without the members whose volumes are known to be new. Writes their names to the
 * formation ConfigMap, and leaves the record itself unchanged.
 */
export const confirmNewVolumes: ReconcileStep = async (context, signal) => {
  const plan = planFormingWithoutLateMembers(context.observed);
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

/**
 * Replaces the record that was observed, and adds `entries` to the other keys of its ConfigMap. A conflict means that an
 * agent or a user has written in the meantime, and the next reconcile decides again.
 */
async function replaceRecord(
  { observed, records, resolved }: ReconcileContext,
  { record, resourceVersion }: { readonly record: FormationRecord; readonly resourceVersion: string },
  entries: Readonly<Record<string, string>> | undefined,
  signal: AbortSignal,
): Promise<ReconcileStepResult> {
  const notes = observed.record.kind === 'present' ? observed.record.notes : undefined;
  const object = formationConfigMap(resolved, record, { ...notes, ...entries });
  const metadata: KubeMetadata = { ...object.metadata, resourceVersion };
  const outcome = await records.update(CONFIG_MAP, { ...object, metadata }, signal);
  return outcome.kind === 'done' || outcome.kind === 'conflict'
    ? CONTINUE
    : failed('the formation ConfigMap', outcome);
}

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
  const before = live.value.data ?? {};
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
