import { ARGO_CD_NO_PRUNE_ANNOTATIONS } from '../../../resources/claim-template.ts';
import { CLAIM } from '../../../resources/kubernetes-resource-kinds.ts';
import type { ReconcileStep } from './run-reconcile-steps.ts';
import { runForEach, unlessChanged } from './run-reconcile-steps.ts';

/**
 * A separate field manager for these annotations. An apply as the operator's own field manager would remove the fields
 * that the operator set on the PVC before.
 */
const FIELD_MANAGER = 'quorate-claims';

/**
 * Prevents Argo CD from pruning PVCs that were created without the protecting annotations. The annotations cannot be
 * added to an existing volumeClaimTemplate.
 */
export const protectPvcsFromPruning: ReconcileStep = async ({ observed, writer }, signal) => {
  const { namespace } = observed;
  const prunable = observed.claims.filter((claim) => claim.isPrunable && !claim.deleting);
  return runForEach(prunable, async ({ name, uid }) => {
    const metadata = { name, namespace, uid, annotations: ARGO_CD_NO_PRUNE_ANNOTATIONS };
    const outcome = await writer.apply(CLAIM, { metadata }, signal, FIELD_MANAGER);
    return unlessChanged(`PersistentVolumeClaim ${name}`, outcome);
  });
};
