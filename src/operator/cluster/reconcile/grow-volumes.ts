import { CLAIM } from '../../../resources/kinds.ts';
import { selectorLabelsOf } from '../../../resources/labels.ts';
import { planVolumeGrowth } from '../plan/volume-growth.ts';
import type { ReconcileStep } from './reconcile-step.ts';
import { CONTINUE, unlessChanged } from './step.ts';

/** Requests the wanted size in the claims; the driver of their StorageClass does the rest. */
export const growVolumes: ReconcileStep = {
  name: 'volumes',
  run: async ({ observed, writer }, signal) => {
    const { size, claims } = planVolumeGrowth(observed);
    const spec = { resources: { requests: { storage: size } } };
    for (const { name, uid } of claims) {
      // An apply without the labels would remove those that were applied before.
      const metadata = { name, namespace: observed.namespace, uid, labels: selectorLabelsOf(observed.name) };
      const outcome = await writer.apply(CLAIM, { metadata, spec }, signal);
      const end = unlessChanged(`PersistentVolumeClaim ${name} of ${size}`, outcome);
      if (end.kind !== 'continue') {
        return end;
      }
    }
    return CONTINUE;
  },
};
