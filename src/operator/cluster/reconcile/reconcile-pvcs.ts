/** The steps that create, expand and protect the members' PVCs, and that delete them after a scale-down. */

import type { KubeMetadata } from '../../../adapters/kube/kubernetes-models.ts';
import { ordinalsOf } from '../../../model/member-names-and-urls.ts';
import { ARGO_CD_NO_PRUNE_ANNOTATIONS, claimTemplateOf } from '../../../resources/claim-template.ts';
import { CLAIM, STATEFUL_SET } from '../../../resources/kubernetes-resource-kinds.ts';
import { selectorLabelsOf } from '../../../resources/labels.ts';
import { claimNameOf } from '../../../resources/object-names.ts';
import type { ObservedCluster } from '../../../resources/read/observed-cluster.ts';
import { readStatefulSet } from '../../../resources/read/parse-kubernetes-objects.ts';
import type { ClusterObservation } from '../observe/observe-cluster.ts';
import { planVolumeGrowth } from '../plan/plan-storage-changes.ts';
import { claimsToDelete } from '../plan/volumes-to-delete-after-scale-down.ts';
import type { Step } from './run-reconcile-steps.ts';
import {
  CONTINUE,
  deleteObject,
  failed,
  type ReconcileContext,
  type ReconcileStep,
  runForEach,
  unlessChanged,
} from './run-reconcile-steps.ts';

/**
 * Creates the PVCs of new Pods before the StatefulSet is scaled. The StatefulSet controller creates a PVC and its Pod
 * at the same time, and if the scheduler has not seen the PVC yet, it retries the Pod only a second later (measured
 * with Kubernetes 1.34). These PVCs also get the current size from the spec, which the immutable volumeClaimTemplates
 * may not have.
 *
 * Errors, such as an exceeded quota, are ignored: the controller gets the same errors and reports them on the
 * StatefulSet.
 */
export const createMemberPvcs: ReconcileStep = async (context, signal) => {
  const { name, statefulSet, claims } = context.observed;
  // A policy can reject the PVCs from the template, which lacks the labels that were added to the spec later.
  const first = statefulSet?.problem === undefined ? (statefulSet?.replicas ?? 0) : 0;
  const missing = ordinalsOf(context.plan.size.replicas)
    .slice(first)
    .filter((ordinal) => claims.every((claim) => claim.ordinal !== ordinal));
  await Promise.all(missing.map((ordinal) => createPvc(context, claimNameOf(name, ordinal), signal)));
  return CONTINUE;
};

/**
 * Creates a member's PVC from the current spec, unless the members have no PVCs. A new class is used only after it has
 * passed its check and reached the StatefulSet, because only the PVCs of an earlier template are repaired after a revert.
 */
export async function createPvc(
  { observed, records, resolved }: ReconcileContext,
  name: string,
  signal: AbortSignal,
): Promise<void> {
  const template = claimTemplateOf(resolved);
  if (template !== undefined) {
    const metadata: KubeMetadata = { ...template.metadata, name, namespace: observed.namespace };
    const { storageClassName } = observed.claimTemplate ?? template.spec ?? {};
    await records.create(
      CLAIM,
      { ...template, metadata, spec: { ...template.spec, storageClassName } },
      signal,
    );
  }
}

/** Sets the desired size on the PVCs. The driver of their StorageClass performs the expansion. */
export const growVolumes: ReconcileStep = async ({ observed, writer }, signal) => {
  const { size, claims } = planVolumeGrowth(observed);
  const spec = { resources: { requests: { storage: size } } };
  return runForEach(claims, async ({ name, uid }) => {
    // An apply without the labels would remove the labels that were applied before.
    const metadata: KubeMetadata = {
      name,
      namespace: observed.namespace,
      uid,
      labels: selectorLabelsOf(observed.name),
    };
    const outcome = await writer.apply(CLAIM, { metadata, spec }, signal);
    return unlessChanged(`the expansion of PersistentVolumeClaim ${name} to ${size}`, outcome);
  });
};

/**
 * A separate field manager for these annotations. An apply as the operator's own field manager would remove the fields
 * that the operator set on the PVC before.
 */
const FIELD_MANAGER = 'quorate-claims';

/**
 * Prevents Argo CD from pruning PVCs that were created without the protecting annotations. The annotations cannot be
 * added to an existing volumeClaimTemplate.
 */
export const protectPvcsFromPruning: ReconcileStep = async ({ observed, writer }, signal) => {
  const { namespace } = observed;
  const prunable = observed.claims.filter((claim) => claim.isPrunable && !claim.deleting);
  return runForEach(prunable, async ({ name, uid }) => {
    const metadata: KubeMetadata = { name, namespace, uid, annotations: ARGO_CD_NO_PRUNE_ANNOTATIONS };
    const outcome = await writer.apply(CLAIM, { metadata }, signal, FIELD_MANAGER);
    return unlessChanged(`PersistentVolumeClaim ${name}`, outcome);
  });
};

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
