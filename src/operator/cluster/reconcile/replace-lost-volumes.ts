import type { LiveObject } from '../../../adapters/kube/kube-object.ts';
import { listAllPages } from '../../../adapters/kube/list-all-pages.ts';
import { POD } from '../../../adapters/kube/resource-type.ts';
import { CLAIM, NODE, VOLUME } from '../../../resources/kubernetes-resource-kinds.ts';
import type { ObservedCluster } from '../../../resources/read/observed-cluster.ts';
import { isOutOfService, nodeOfVolume } from '../observe/local-volume-node.ts';
import type { ClusterObservation } from '../observe/observe-cluster.ts';
import { type StrandedMember, strandedMembers } from '../plan/find-unschedulable-members.ts';
import type { ReconcileContext } from './run-reconcile-steps.ts';
import { CONTINUE, type ReconcileStepResult, unlessChanged } from './run-reconcile-steps.ts';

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
): Promise<{ readonly claim: LiveObject; readonly why: string } | undefined> {
  const found = await reader.read(CLAIM, { namespace, name: claim.name }, signal);
  const volumeName = found.kind === 'done' ? Object(found.value['spec'])['volumeName'] : undefined;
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
