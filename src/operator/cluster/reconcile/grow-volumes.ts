import { CLAIM } from '../../../resources/kubernetes-resource-kinds.ts';
import { selectorLabelsOf } from '../../../resources/labels.ts';
import { planVolumeGrowth } from '../plan/volume-growth.ts';
import type { ReconcileStep } from './run-reconcile-steps.ts';
import { runForEach, unlessChanged } from './run-reconcile-steps.ts';

/** Sets the desired size on the PVCs. The driver of their StorageClass performs the expansion. */
export const growVolumes: ReconcileStep = async ({ observed, writer }, signal) => {
  const { size, claims } = planVolumeGrowth(observed);
  const spec = { resources: { requests: { storage: size } } };
  return runForEach(claims, async ({ name, uid }) => {
    // An apply without the labels would remove the labels that were applied before.
    const metadata = { name, namespace: observed.namespace, uid, labels: selectorLabelsOf(observed.name) };
    const outcome = await writer.apply(CLAIM, { metadata, spec }, signal);
    return unlessChanged(`the expansion of PersistentVolumeClaim ${name} to ${size}`, outcome);
  });
};
