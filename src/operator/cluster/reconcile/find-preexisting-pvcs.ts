/**
 * Finds volumes that are older than the cluster and that its StatefulSet would use. They were left by a deleted cluster
 * or by an unrelated StatefulSet. A PVC that was never bound holds no data. The cache has only PVCs with the operator's
 * labels, so the others are read by name.
 */
import { ORDINAL_MAX, ordinalsOf } from '../../../model/member-names-and-urls.ts';
import { CLAIM } from '../../../resources/kubernetes-resource-kinds.ts';
import { selectorLabelsOf } from '../../../resources/labels.ts';
import { claimNameOf } from '../../../resources/object-names.ts';
import { toCachedPart } from '../observe/trim-objects-for-cache.ts';
import type { ReconcileContext } from './run-reconcile-steps.ts';
import { failed, type ReconcileStepResult } from './run-reconcile-steps.ts';

type OldVolumes = { readonly names: readonly string[] };

/** Returns the names of the old PVCs in ordinal order, and adds the operator's labels to PVCs that lack them. */
export async function findOldVolumes(
  context: ReconcileContext,
  signal: AbortSignal,
): Promise<OldVolumes | ReconcileStepResult> {
  const { observed } = context;
  const cached = new Set(observed.claims.map(({ name }) => name));
  const uncached = ordinalsOf(ORDINAL_MAX + 1)
    .map((ordinal) => claimNameOf(observed.name, ordinal))
    .filter((name) => !cached.has(name));
  const found = await Promise.all(uncached.map((name) => labelAndCheckPvc(context, name, signal)));
  const stopped = found.find((each) => typeof each === 'object');
  if (stopped !== undefined) {
    return stopped;
  }
  const unlabeled = found.filter((each) => typeof each === 'string');
  return { names: [...observed.olderClaims, ...unlabeled].toSorted() };
}

/** Labels the PVC if it exists. Returns its name if it is bound and older than the cluster. */
async function labelAndCheckPvc(
  { observed, reader, writer }: ReconcileContext,
  name: string,
  signal: AbortSignal,
): Promise<string | undefined | ReconcileStepResult> {
  const { namespace } = observed;
  const found = await reader.read(CLAIM, { namespace, name }, signal);
  if (found.kind === 'not-found') {
    return undefined;
  }
  if (found.kind !== 'done') {
    return failed(`PersistentVolumeClaim ${name}`, found);
  }
  const { uid } = found.value.metadata;
  const labels = selectorLabelsOf(observed.name);
  const labeled = await writer.apply(CLAIM, { metadata: { name, namespace, uid, labels } }, signal);
  if (labeled.kind !== 'done') {
    return failed(`PersistentVolumeClaim ${name}`, labeled);
  }
  const clusterCreatedAtMs = Date.parse(observed.cluster.metadata.creationTimestamp ?? '');
  const claim = toCachedPart(CLAIM, observed.name, found.value);
  return claim.kind !== 'claim' || (claim.value.hasVolume && claim.value.createdAtMs < clusterCreatedAtMs)
    ? name
    : undefined;
}
