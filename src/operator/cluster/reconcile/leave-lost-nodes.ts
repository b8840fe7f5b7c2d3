import type { LiveObject } from '../../../adapters/kube/kube-object.ts';
import { POD } from '../../../adapters/kube/resource-type.ts';
import { CLAIM, NODE, VOLUME } from '../../../resources/kinds.ts';
import type { ObservedCluster } from '../../../resources/read/observed-cluster.ts';
import { isOutOfService, nodeOfVolume } from '../observe/local-volume.ts';
import type { ClusterObservation } from '../observe/observe-cluster.ts';
import { type StrandedMember, strandedMembers } from '../plan/stranded-members.ts';
import type { ReconcileContext, ReconcileStep } from './reconcile-step.ts';
import { CONTINUE, type StepEnd, unlessChanged } from './step.ts';

/** A kubelet that registers its node anew does so within seconds. */
const NODE_MISSING_MS = 60_000;

/**
 * Gives up a volume on the disk of a node that somebody has declared lost: by the taint for that, or by deleting the
 * Node. The member gets another volume on another node, and joins anew.
 */
export const leaveLostNodes: ReconcileStep = { name: 'lost-nodes', run: leaveLostNode };

type Context = {
  readonly observed: ObservedCluster & Pick<ClusterObservation, 'namespace'>;
  readonly reader: Pick<ReconcileContext['reader'], 'read' | 'list'>;
  readonly writer: Pick<ReconcileContext['writer'], 'remove'>;
  readonly announce: ReconcileContext['announce'];
};

/** One member at a time: the next reconcile asks anew whether a quorum serves. */
export async function leaveLostNode(context: Context, signal: AbortSignal): Promise<StepEnd> {
  const { observed, writer, announce } = context;
  const { namespace } = observed;
  for (const member of strandedMembers(observed)) {
    const lost = await findLost(context, member, signal);
    if (lost === undefined) {
      continue;
    }
    const { claim, pod } = member;
    const { uid, resourceVersion } = lost.claim.metadata;
    const removed = await writer.remove(
      CLAIM,
      { namespace, name: claim.name },
      { uid, resourceVersion },
      signal,
    );
    if (removed.kind !== 'done') {
      return unlessChanged(`the removal of PersistentVolumeClaim ${claim.name}`, removed);
    }
    announce(
      'VolumeGivenUp',
      `${lost.why}, and the volume of ${pod.name} with it: it joins anew with another one.`,
    );
    // Its successor finds the new claim at once; this one would be looked at again minutes later.
    const replaced = await writer.remove(POD, { namespace, name: pod.name }, { uid: pod.uid }, signal);
    return unlessChanged(`the replacement of Pod ${pod.name}`, replaced);
  }
  return CONTINUE;
}

/** The claim as it is now, and why its volume is lost; undefined where it is not, or where the operator may not look. */
async function findLost(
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
  const nodes = await reader.list(NODE, { labelSelector, limit: 2 }, signal);
  if (nodes.kind !== 'done' || nodes.value.items.length > 1) {
    return undefined;
  }
  const [node] = nodes.value.items;
  if (node === undefined) {
    const isMissing = nowMs - pod.createdAtMs >= NODE_MISSING_MS;
    return isMissing ? { claim: found.value, why: `The Node with ${labelSelector} was deleted` } : undefined;
  }
  return isOutOfService(node)
    ? { claim: found.value, why: `Node ${node.metadata.name} is out of service` }
    : undefined;
}
