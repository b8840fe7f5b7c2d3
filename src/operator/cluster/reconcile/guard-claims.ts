import { KEPT_BY_ARGO_CD } from '../../../resources/claim-template.ts';
import { CLAIM } from '../../../resources/kinds.ts';
import type { ReconcileStep } from './reconcile-step.ts';
import { CONTINUE, unlessChanged } from './step.ts';

/** Owns these annotations alone: an apply in the operator's own name would take back what it asked of the claim before. */
const OWNER = 'quorate-claims';

/** Keeps Argo CD from deleting claims that were made without the annotations for it, which no claim template can get later. */
export const guardClaims: ReconcileStep = {
  name: 'claims-kept',
  run: async ({ observed, writer }, signal) => {
    const { namespace } = observed;
    for (const { name, uid } of observed.claims.filter((claim) => claim.isPrunable && !claim.deleting)) {
      const metadata = { name, namespace, uid, annotations: KEPT_BY_ARGO_CD };
      const outcome = await writer.apply(CLAIM, { metadata }, signal, OWNER);
      const end = unlessChanged(`PersistentVolumeClaim ${name}`, outcome);
      if (end.kind !== 'continue') {
        return end;
      }
    }
    return CONTINUE;
  },
};
