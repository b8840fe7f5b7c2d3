import { ARGO_CD_NO_PRUNE_ANNOTATIONS } from '../../../resources/claim-template.ts';
import { CLAIM } from '../../../resources/kubernetes-resource-kinds.ts';
import type { ReconcileStep } from './reconcile-step-context.ts';
import { CONTINUE, unlessChanged } from './run-reconcile-steps.ts';

/**
 * A separate field manager for these annotations. An apply as the operator's own field manager would remove the fields
 * that the operator set on the PVC before.
 */
const FIELD_MANAGER = 'quorate-claims';

/**
 * Prevents Argo CD from pruning PVCs that were created without the protecting annotations. The annotations cannot be
 * added to an existing volumeClaimTemplate.
 */
export const protectPvcsFromPruning: ReconcileStep = {
  name: 'claims-kept',
  run: async ({ observed, writer }, signal) => {
    const { namespace } = observed;
    for (const { name, uid } of observed.claims.filter((claim) => claim.isPrunable && !claim.deleting)) {
      const metadata = { name, namespace, uid, annotations: ARGO_CD_NO_PRUNE_ANNOTATIONS };
      const outcome = await writer.apply(CLAIM, { metadata }, signal, FIELD_MANAGER);
      const end = unlessChanged(`PersistentVolumeClaim ${name}`, outcome);
      if (end.kind !== 'continue') {
        return end;
      }
    }
    return CONTINUE;
  },
};
