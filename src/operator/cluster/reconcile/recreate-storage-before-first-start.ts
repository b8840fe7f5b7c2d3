import { claimTemplateOf } from '../../../resources/claim-template.ts';
import { CLAIM, STATEFUL_SET } from '../../../resources/kubernetes-resource-kinds.ts';
import type { ObservedClaim } from '../../../resources/read/observed-cluster.ts';
import { toCachedPart } from '../observe/trim-objects-for-cache.ts';
import { planStorageCorrection } from '../plan/storage-change-before-first-start.ts';
import type { ReconcileContext, ReconcileStep } from './reconcile-step-context.ts';
import { CONTINUE, failed, type ReconcileStepResult, unlessChanged } from './run-reconcile-steps.ts';

/** Pods that never ran etcd terminate immediately, and each removed object triggers a reconcile. */
const REMOVED_MS = 10_000;

const AWAITED: ReconcileStepResult = {
  kind: 'wait',
  why: 're-creating PVCs and Pods because the storage settings changed',
  afterMs: REMOVED_MS,
  awaited: {
    reason: 'Creating',
    message:
      'Re-creating PVCs and Pods because the storage settings changed before the cluster had any data.',
  },
};

/** Deletes the StatefulSet and the PVCs that were never bound, if the spec requests different storage. */
export const correctStorage: ReconcileStep = {
  name: 'storage',
  run: async (context, signal) => {
    const { observed, writer, resolved } = context;
    const plan = planStorageCorrection(observed, observed.claimTemplates, claimTemplateOf(resolved));
    const { statefulSet, namespace, name } = observed;
    if (plan.kind === 'none') {
      return CONTINUE;
    }
    if (plan.kind === 'remove-set') {
      const options = { uid: statefulSet?.uid, propagation: 'Foreground' } as const;
      const end: ReconcileStepResult =
        statefulSet?.deleting === true
          ? CONTINUE
          : unlessChanged(
              'the deletion of the StatefulSet',
              await writer.remove(STATEFUL_SET, { namespace, name }, options, signal),
            );
      return end.kind === 'continue' ? AWAITED : end;
    }
    for (const claim of plan.claims.filter(({ deleting }) => !deleting)) {
      const end = await removeUnused(context, claim, signal);
      if (end.kind !== 'continue') {
        return end;
      }
    }
    return AWAITED;
  },
};

/** Reads the PVC again and deletes it only at that resourceVersion, because a volume may be about to be bound to it. */
async function removeUnused(
  { observed: { namespace, name: cluster }, reader, writer }: ReconcileContext,
  { name, uid }: ObservedClaim,
  signal: AbortSignal,
): Promise<ReconcileStepResult> {
  const found = await reader.read(CLAIM, { namespace, name }, signal);
  if (found.kind !== 'done') {
    return found.kind === 'not-found' ? CONTINUE : failed(`PersistentVolumeClaim ${name}`, found);
  }
  const part = toCachedPart(CLAIM, cluster, found.value);
  if (part.kind !== 'claim' || part.value.hasVolume) {
    return CONTINUE;
  }
  const { resourceVersion } = found.value.metadata;
  const outcome = await writer.remove(CLAIM, { namespace, name }, { uid, resourceVersion }, signal);
  return unlessChanged(`the deletion of PersistentVolumeClaim ${name}`, outcome);
}
