import { CLAIM, STATEFUL_SET } from '../../../resources/kubernetes-resource-kinds.ts';
import type { ObservedCluster } from '../../../resources/read/observed-cluster.ts';
import { readStatefulSet } from '../../../resources/read/parse-kubernetes-objects.ts';
import type { ClusterObservation } from '../observe/observe-cluster.ts';
import { claimsToDelete } from '../plan/volumes-to-delete-after-scale-down.ts';
import type { ReconcileContext, Step } from './run-reconcile-steps.ts';
import { CONTINUE, deleteObject, failed, runForEach } from './run-reconcile-steps.ts';

type ScaledVolumesContext = {
  readonly reader: Pick<ReconcileContext['reader'], 'read'>;
  readonly observed: ObservedCluster & Pick<ClusterObservation, 'namespace' | 'name'>;
  readonly writer: Pick<ReconcileContext['writer'], 'remove'>;
};

/** Deletes the volumes of members that have left after a scale-down, if the spec requests it. */
export const deleteScaledVolumes: Step<ScaledVolumesContext> = async (context, signal) => {
  const { observed, reader } = context;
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
  const marked = claims.filter(
    ({ ordinal }) => set !== undefined && set.replicas <= ordinal && set.volumesToDelete.includes(ordinal),
  );
  return runForEach(marked, ({ name, uid }) => deleteObject(context, CLAIM, { name, uid }, signal));
};
