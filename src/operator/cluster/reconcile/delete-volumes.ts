import { CLAIM, STATEFUL_SET } from '../../../resources/kubernetes-resource-kinds.ts';
import type { ObservedCluster } from '../../../resources/read/observed-cluster.ts';
import { readStatefulSet } from '../../../resources/read/parse-kubernetes-objects.ts';
import type { ClusterObservation } from '../observe/observe-cluster.ts';
import { claimsToDelete } from '../plan/volumes-to-delete-after-scale-down.ts';
import type { ReconcileContext, ReconcileStep } from './reconcile-step-context.ts';
import { CONTINUE, failed, type ReconcileStepResult, unlessChanged } from './run-reconcile-steps.ts';

/** Deletes the volumes of members that have left after a scale-down, if the spec requests it. */
export const deleteVolumes: ReconcileStep = {
  name: 'scaled-volumes',
  run: deleteScaledVolumes,
};

type Context = {
  readonly reader: Pick<ReconcileContext['reader'], 'read'>;
  readonly observed: ObservedCluster & Pick<ClusterObservation, 'namespace' | 'name'>;
  readonly writer: Pick<ReconcileContext['writer'], 'remove'>;
};

export async function deleteScaledVolumes(
  { observed, reader, writer }: Context,
  signal: AbortSignal,
): Promise<ReconcileStepResult> {
  const { namespace, name } = observed;
  const claims = claimsToDelete(observed);
  if (claims.length === 0) {
    return CONTINUE;
  }
  // Read the StatefulSet again: it may have been scaled up in the meantime, and the new Pods need their volumes.
  const found = await reader.read(STATEFUL_SET, { namespace, name }, signal);
  if (found.kind !== 'done') {
    return failed(`StatefulSet ${name}`, found);
  }
  const set = readStatefulSet(found.value);
  for (const { name: claim, ordinal, uid } of claims) {
    if (set === undefined || set.replicas > ordinal || !set.volumesToDelete.includes(ordinal)) {
      continue;
    }
    const outcome = await writer.remove(CLAIM, { namespace, name: claim }, { uid }, signal);
    const end = unlessChanged(`the deletion of PersistentVolumeClaim ${claim}`, outcome);
    if (end.kind !== 'continue') {
      return end;
    }
  }
  return CONTINUE;
}
