import { CLAIM } from '../../../resources/kubernetes-resource-kinds.ts';
import { selectorLabelsOf } from '../../../resources/labels.ts';
import { planVolumeGrowth } from '../plan/volume-growth.ts';
import type { ReconcileStep } from './reconcile-step-context.ts';
import { CONTINUE, unlessChanged } from './run-reconcile-steps.ts';

/** Sets the desired size on the PVCs. The driver of their StorageClass performs the expansion. */
export const growVolumes: ReconcileStep = {
  name: 'volumes',
  run: async ({ observed, writer }, signal) => {
    const { size, claims } = planVolumeGrowth(observed);
    const spec = { resources: { requests: { storage: size } } };
    for (const { name, uid } of claims) {
      // An apply without the labels would remove the labels that were applied before.
      const metadata = { name, namespace: observed.namespace, uid, labels: selectorLabelsOf(observed.name) };
      const outcome = await writer.apply(CLAIM, { metadata, spec }, signal);
      const end = unlessChanged(`the expansion of PersistentVolumeClaim ${name} to ${size}`, outcome);
      if (end.kind !== 'continue') {
        return end;
      }
    }
    return CONTINUE;
  },
};
