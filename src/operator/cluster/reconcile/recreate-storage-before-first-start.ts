import { claimTemplateOf } from '../../../resources/claim-template.ts';
import { CLAIM, STATEFUL_SET } from '../../../resources/kubernetes-resource-kinds.ts';
import type { ObservedClaim } from '../../../resources/read/observed-cluster.ts';
import { toCachedPart } from '../observe/trim-objects-for-cache.ts';
import { planStorageCorrection } from '../plan/storage-change-before-first-start.ts';
import type { ReconcileStep, StepContext } from './run-reconcile-steps.ts';
import {
  CONTINUE,
  deleteObject,
  failed,
  type ReconcileStepResult,
  runForEach,
} from './run-reconcile-steps.ts';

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
export const correctStorage: ReconcileStep = async (context, signal) => {
  const { observed, resolved } = context;
  const plan = planStorageCorrection(observed, observed.claimTemplates, claimTemplateOf(resolved));
  const { statefulSet, name } = observed;
  if (plan.kind === 'none') {
    return CONTINUE;
  }
  if (plan.kind === 'remove-claims') {
    const remaining = plan.claims.filter(({ deleting }) => !deleting);
    const end = await runForEach(remaining, (claim) => removeUnused(context, claim, signal));
    return end.kind === 'continue' ? AWAITED : end;
  }
  const set = { name, uid: statefulSet?.uid, propagation: 'Foreground' } as const;
  const end = statefulSet?.deleting
    ? CONTINUE
    : await deleteObject(context, STATEFUL_SET, set, signal, 'the deletion of the StatefulSet');
  return end.kind === 'continue' ? AWAITED : end;
};

/** Reads the PVC again and deletes it only at that resourceVersion, because a volume may be about to be bound to it. */
async function removeUnused(
  context: StepContext,
  { name, uid }: ObservedClaim,
  signal: AbortSignal,
): Promise<ReconcileStepResult> {
  const { namespace, name: cluster } = context.observed;
  const found = await context.reader.read(CLAIM, { namespace, name }, signal);
  if (found.kind !== 'done') {
    return found.kind === 'not-found' ? CONTINUE : failed(`PersistentVolumeClaim ${name}`, found);
  }
  const part = toCachedPart(CLAIM, cluster, found.value);
  if (part.kind !== 'claim' || part.value.hasVolume) {
    return CONTINUE;
  }
  const { resourceVersion } = found.value.metadata;
  return deleteObject(context, CLAIM, { name, uid, resourceVersion }, signal);
}
