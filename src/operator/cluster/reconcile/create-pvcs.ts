import { ordinalsOf } from '../../../model/member-names-and-urls.ts';
import { claimTemplateOf } from '../../../resources/claim-template.ts';
import { CLAIM } from '../../../resources/kubernetes-resource-kinds.ts';
import { claimNameOf } from '../../../resources/object-names.ts';
import type { ReconcileContext, ReconcileStep } from './run-reconcile-steps.ts';
import { CONTINUE } from './run-reconcile-steps.ts';

/**
 * Creates the PVCs of new Pods before the StatefulSet is scaled. The StatefulSet controller creates a PVC and its Pod
 * at the same time, and if the scheduler has not seen the PVC yet, it retries the Pod only a second later (measured
 * with Kubernetes 1.34). These PVCs also get the current size from the spec, which the immutable volumeClaimTemplates
 * may not have.
 *
 * Errors, such as an exceeded quota, are ignored: the controller gets the same errors and reports them on the
 * StatefulSet.
 */
export const createMemberPvcs: ReconcileStep = async (context, signal) => {
  const { name, statefulSet, claims } = context.observed;
  const missing = ordinalsOf(context.plan.size.replicas)
    .slice(statefulSet?.replicas ?? 0)
    .filter((ordinal) => claims.every((claim) => claim.ordinal !== ordinal));
  await Promise.all(missing.map((ordinal) => createPvc(context, claimNameOf(name, ordinal), signal)));
  return CONTINUE;
};

/** Creates a member's PVC from the current spec, unless the members have no PVCs. */
export async function createPvc(
  { observed, records, resolved }: ReconcileContext,
  name: string,
  signal: AbortSignal,
): Promise<void> {
  const template = claimTemplateOf(resolved);
  if (template !== undefined) {
    const metadata = { ...template.metadata, name, namespace: observed.namespace };
    await records.create(CLAIM, { ...template, metadata }, signal);
  }
}
