/** The steps that replace volumes that do not match the spec, or whose node is lost. */

import type { LiveObject, PersistentVolumeClaim } from '../../../adapters/kube/kubernetes-models.ts';
import { listAllPages } from '../../../adapters/kube/list-all-pages.ts';
import { POD } from '../../../adapters/kube/resource-type.ts';
import { claimTemplateOf } from '../../../resources/claim-template.ts';
import { CLAIM, NODE, STATEFUL_SET, VOLUME } from '../../../resources/kubernetes-resource-kinds.ts';
import { claimNameOf } from '../../../resources/object-names.ts';
import type { ObservedClaim, ObservedCluster } from '../../../resources/read/observed-cluster.ts';
import { toCachedPart } from '../observe/kubernetes-object-caches.ts';
import type { ClusterObservation } from '../observe/observe-cluster.ts';
import {
  isOutOfService,
  nodeOfVolume,
  type StrandedMember,
  strandedMembers,
} from '../plan/find-lost-volumes.ts';
import { planStorageCorrection } from '../plan/plan-storage-changes.ts';
import { createPvc } from './reconcile-pvcs.ts';
import { replaceMemberPod } from './rollout.ts';
import {
  CONTINUE,
  deleteObject,
  failed,
  type ReconcileContext,
  type ReconcileStep,
  type ReconcileStepResult,
  runForEach,
  type StepContext,
  unlessChanged,
  waitFor,
} from './run-reconcile-steps.ts';

/** The deletion of the StatefulSet triggers a reconcile. */
const ORPHANED_MS = 5_000;

/**
 * Deletes the StatefulSet without its Pods, because its PVC template is immutable. The next step creates it again.
 * Kubernetes would otherwise re-create each deleted PVC from the old template.
 */
export const replaceClaimTemplate: ReconcileStep = async (context, signal) => {
  const { statefulSet, name } = context.observed;
  if (statefulSet === undefined || context.plan.volumes.kind !== 'template') {
    return CONTINUE;
  }
  const set = { name, uid: statefulSet.uid, propagation: 'Orphan' } as const;
  const end = statefulSet.deleting
    ? CONTINUE
    : await deleteObject(context, STATEFUL_SET, set, signal, 'the StatefulSet');
  const message = 'Re-creating the StatefulSet with the new volume settings. The Pods keep running.';
  return end.kind === 'continue' ? waitFor('ReplacingVolumes', message, ORPHANED_MS) : end;
};

export const replaceVolumes: ReconcileStep = async (context, signal) => {
  const { volumes, rollout } = context.plan;
  if (volumes.kind === 'create') {
    await createPvc(context, claimNameOf(context.observed.name, volumes.ordinal), signal);
  }
  return 'pod' in volumes && rollout.kind !== 'replace'
    ? replaceMemberPod(context, volumes.pod, volumes.kind === 'replace' ? volumes.claim : undefined, signal)
    : CONTINUE;
};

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

/** How long to wait for a deleted Node to return. A kubelet that registers its node again does so within seconds. */
const NODE_MISSING_MS = 60_000;

type Context = {
  readonly observed: ObservedCluster & Pick<ClusterObservation, 'namespace'>;
  readonly reader: Pick<ReconcileContext['reader'], 'read' | 'list'>;
  readonly writer: Pick<ReconcileContext['writer'], 'remove'>;
  readonly announce: ReconcileContext['announce'];
};

/**
 * Abandons a local volume whose node was declared lost, by the out-of-service taint or by deleting the Node. The member
 * gets a new volume on another node and rejoins as a new member. At most one volume is replaced, so that the next
 * reconcile checks again whether a quorum is serving.
 */
export async function replaceLostVolume(context: Context, signal: AbortSignal): Promise<ReconcileStepResult> {
  const { observed, writer, announce } = context;
  const { namespace } = observed;
  for (const member of strandedMembers(observed)) {
    const lost = await findLostVolume(context, member, signal);
    if (lost === undefined) {
      continue;
    }
    const { pod } = member;
    const { name, uid, resourceVersion } = lost.claim.metadata;
    const removed = await writer.remove(CLAIM, { namespace, name }, { uid, resourceVersion }, signal);
    if (removed.kind !== 'done') {
      return unlessChanged(`the deletion of PersistentVolumeClaim ${name}`, removed);
    }
    announce(
      'VolumeGivenUp',
      `${lost.why}, so the local volume of ${pod.name} is lost. The operator deleted its PVC; ${pod.name} gets a new volume and rejoins as a new member.`,
    );
    // A new Pod finds the new PVC immediately, whereas the scheduler would retry this Pod only minutes later.
    const replaced = await writer.remove(POD, { namespace, name: pod.name }, { uid: pod.uid }, signal);
    return unlessChanged(`the replacement of Pod ${pod.name}`, replaced);
  }
  return CONTINUE;
}

/**
 * Returns the live PVC and why its volume is lost. Returns undefined if the volume is not lost, or if the operator
 * lacks the RBAC permissions to check.
 */
async function findLostVolume(
  { observed: { namespace, nowMs }, reader }: Context,
  { claim, pod }: StrandedMember,
  signal: AbortSignal,
): Promise<{ readonly claim: LiveObject<PersistentVolumeClaim>; readonly why: string } | undefined> {
  const found = await reader.read(CLAIM, { namespace, name: claim.name }, signal);
  const volumeName = found.kind === 'done' ? found.value.spec?.volumeName : undefined;
  if (found.kind !== 'done' || found.value.metadata.uid !== claim.uid || typeof volumeName !== 'string') {
    return undefined;
  }

  const volume = await reader.read(VOLUME, { name: volumeName }, signal);
  const labelSelector = volume.kind === 'done' ? nodeOfVolume(volume.value, claim.uid) : undefined;
  if (labelSelector === undefined) {
    return undefined;
  }

  const nodes = await listAllPages(reader, NODE, { labelSelector, limit: 2, enoughMatches: 2 }, signal);
  if (nodes.kind !== 'done' || nodes.value.length > 1) {
    return undefined;
  }

  const [node] = nodes.value;
  if (node === undefined) {
    const isMissing = nowMs - pod.createdAtMs >= NODE_MISSING_MS;
    return isMissing
      ? { claim: found.value, why: `The Node with the label ${labelSelector} was deleted` }
      : undefined;
  }
  return isOutOfService(node)
    ? { claim: found.value, why: `Node ${node.metadata.name} is out of service` }
    : undefined;
}
