import { claimTemplateOf } from '../../../resources/claim-template.ts';
import { CLAIM, STATEFUL_SET } from '../../../resources/kinds.ts';
import type { ObservedClaim } from '../../../resources/read/observed-cluster.ts';
import { keepPart } from '../observe/keep-parts.ts';
import { planStorageCorrection } from '../plan/storage-correction.ts';
import type { ReconcileContext, ReconcileStep } from './reconcile-step.ts';
import { CONTINUE, failed, type StepEnd, unlessChanged } from './step.ts';

/** Pods that never ran etcd end at once, and each object that is gone brings a reconcile. */
const REMOVED_MS = 10_000;

const AWAITED: StepEnd = {
  kind: 'wait',
  why: 'the storage was corrected, so claims and Pods are made anew',
  afterMs: REMOVED_MS,
  awaited: {
    reason: 'Creating',
    message: 'The storage was corrected before there was any data: claims and Pods are made anew.',
  },
};

/** Removes claims that never got a volume, and the StatefulSet they were made for, once the spec asks for others. */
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
      const end: StepEnd =
        statefulSet?.deleting === true
          ? CONTINUE
          : unlessChanged(
              'the removal of the StatefulSet',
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

/** Reads the claim once more, and removes it as it was read: it may just be getting its volume. */
async function removeUnused(
  { observed: { namespace, name: cluster }, reader, writer }: ReconcileContext,
  { name, uid }: ObservedClaim,
  signal: AbortSignal,
): Promise<StepEnd> {
  const found = await reader.read(CLAIM, { namespace, name }, signal);
  if (found.kind !== 'done') {
    return found.kind === 'not-found' ? CONTINUE : failed(`PersistentVolumeClaim ${name}`, found);
  }
  const part = keepPart(CLAIM, cluster, found.value);
  if (part.kind !== 'claim' || part.value.hasVolume) {
    return CONTINUE;
  }
  const { resourceVersion } = found.value.metadata;
  const outcome = await writer.remove(CLAIM, { namespace, name }, { uid, resourceVersion }, signal);
  return unlessChanged(`the removal of PersistentVolumeClaim ${name}`, outcome);
}
