/**
 * Volumes that are older than the cluster and would be used by its StatefulSet: left by a deleted cluster, or by a
 * StatefulSet of somebody else. A claim that never got a volume holds no data. The views only show claims with our
 * labels, so the others are read by name.
 */
import { ORDINAL_MAX } from '../../../model/naming.ts';
import { CLAIM } from '../../../resources/kinds.ts';
import { selectorLabelsOf } from '../../../resources/labels.ts';
import { claimNameOf } from '../../../resources/names.ts';
import { keepPart } from '../observe/keep-parts.ts';
import type { ReconcileContext } from './reconcile-step.ts';
import { failed, type StepEnd } from './step.ts';

type OldVolumes = { readonly names: readonly string[] };

/** Names of the old claims, by ordinal. Claims without our labels get them. */
export async function findOldVolumes(
  context: ReconcileContext,
  signal: AbortSignal,
): Promise<OldVolumes | StepEnd> {
  const { observed } = context;
  const shown = new Set(observed.claims.map(({ name }) => name));
  const hidden = Array.from({ length: ORDINAL_MAX + 1 }, (_, ordinal) =>
    claimNameOf(observed.name, ordinal),
  ).filter((name) => !shown.has(name));
  const found = await Promise.all(hidden.map((name) => takeNote(context, name, signal)));
  const stopped = found.find((each) => typeof each === 'object');
  if (stopped !== undefined) {
    return stopped;
  }
  const unlabelled = found.filter((each) => typeof each === 'string');
  return { names: [...observed.olderClaims, ...unlabelled].toSorted() };
}

/** The name, if the claim exists, has a volume, and is older than the cluster. */
async function takeNote(
  { observed, reader, writer }: ReconcileContext,
  name: string,
  signal: AbortSignal,
): Promise<string | undefined | StepEnd> {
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
  const labelled = await writer.apply(CLAIM, { metadata: { name, namespace, uid, labels } }, signal);
  if (labelled.kind !== 'done') {
    return failed(`PersistentVolumeClaim ${name}`, labelled);
  }
  const bornAtMs = Date.parse(observed.cluster.metadata.creationTimestamp ?? '');
  const claim = keepPart(CLAIM, observed.name, found.value);
  return claim.kind !== 'claim' || (claim.value.hasVolume && claim.createdAtMs < bornAtMs) ? name : undefined;
}
