import { claimTemplateOf } from '../../../resources/claim-template.ts';
import { CLAIM } from '../../../resources/kubernetes-resource-kinds.ts';
import { claimNameOf } from '../../../resources/object-names.ts';
import type { ReconcileContext, ReconcileStep } from './reconcile-step-context.ts';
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
export const createMemberPvcs: ReconcileStep = {
  name: 'claims',
  run: async (context, signal) => {
    const { observed, records, resolved } = context;
    const template = claimTemplateOf(resolved);
    if (template === undefined) {
      return CONTINUE;
    }
    const { metadata, ...claim } = template;
    await Promise.all(
      missingPvcNames(context).map((name) =>
        records.create(
          CLAIM,
          { ...claim, metadata: { ...metadata, name, namespace: observed.namespace } },
          signal,
        ),
      ),
    );
    return CONTINUE;
  },
};

/** Returns the names of the missing PVCs of Pods that do not exist yet. */
function missingPvcNames({ observed, plan }: ReconcileContext): readonly string[] {
  const { name, statefulSet, claims } = observed;
  const known = new Set(claims.map((claim) => claim.name));
  const names: string[] = [];
  for (let ordinal = statefulSet?.replicas ?? 0; ordinal < plan.size.replicas; ordinal++) {
    names.push(claimNameOf(name, ordinal));
  }
  return names.filter((claim) => !known.has(claim));
}
