/**
 * Finds members whose Pods cannot be scheduled, for example because their volumes are on a lost node's local disk.
 * While a quorum serves without these members, the rest of the cluster has all of their data.
 */

import * as v from 'valibot';
import type { KubeNode, LiveObject, PersistentVolume } from '../../../adapters/kube/kubernetes-models.ts';
import { maybe, schemaFor } from '../../../adapters/kube/object-schema.ts';
import { formationOf } from '../../../cluster/members/cluster-formation-state.ts';
import { hasQuorum } from '../../../cluster/members/find-unhealthy-members.ts';
import { OUT_OF_SERVICE } from '../../../cluster/members/member-nodes.ts';
import type {
  ObservedClaim,
  ObservedCluster,
  ObservedPod,
} from '../../../resources/read/observed-cluster.ts';

export type StrandedMember = { readonly pod: ObservedPod; readonly claim: ObservedClaim };

/**
 * Returns the stranded members. Returns none without a quorum, because each volume may then hold the last copy of the
 * data.
 */
export function strandedMembers(observed: ObservedCluster): readonly StrandedMember[] {
  const { statefulSet, pods, claims } = observed;
  if (statefulSet === undefined || statefulSet.deleting) {
    return [];
  }
  const stranded = pods.flatMap((pod) => {
    const claim = claims.find(({ ordinal }) => ordinal === pod.ordinal);
    const isStranded =
      pod.ordinal < statefulSet.replicas &&
      pod.nodeName === undefined &&
      !pod.deleting &&
      pod.problem?.reason === 'Unschedulable';
    return isStranded && claim?.hasVolume === true && !claim.deleting ? [{ pod, claim }] : [];
  });
  // Check the quorum last, because very few clusters have such a Pod.
  return stranded.length > 0 && formationOf(observed) === 'Formed' && hasQuorum(observed) ? stranded : [];
}

// Finds the node that a local volume is bound to, and checks whether that node is permanently gone.

/** Labels with a unique value per node. Local volume drivers bind each volume to a node by one of these labels. */
const PER_NODE_LABELS: readonly string[] = [
  'kubernetes.io/hostname',
  'openebs.io/nodename',
  'topology.topolvm.io/node',
];

const volumeSchema = schemaFor<PersistentVolume>()(
  v.object({
    spec: v.object({
      claimRef: v.object({ uid: v.string() }),
      nodeAffinity: v.object({
        required: v.object({
          nodeSelectorTerms: v.strictTuple([
            v.strictObject({
              matchExpressions: v.strictTuple([
                v.strictObject({
                  key: v.picklist(PER_NODE_LABELS),
                  operator: v.literal('In'),
                  values: v.strictTuple([v.string()]),
                }),
              ]),
            }),
          ]),
        }),
      }),
    }),
  }),
);

/**
 * Returns the label selector of the only node that has this PVC's volume. Returns undefined if the volume can move
 * between nodes, or if its node affinity is ambiguous.
 */
export function nodeOfVolume(volume: LiveObject, claimUid: string): string | undefined {
  const parsed = v.safeParse(volumeSchema, volume);
  if (!parsed.success || parsed.output.spec.claimRef.uid !== claimUid) {
    return undefined;
  }
  const [term] = parsed.output.spec.nodeAffinity.required.nodeSelectorTerms;
  const [{ key, values }] = term.matchExpressions;
  return `${key}=${values[0]}`;
}

const nodeSchema = schemaFor<KubeNode>()(
  v.object({
    spec: v.object({ taints: maybe(v.array(v.object({ key: v.string() }))) }),
  }),
);

/** Returns whether the node has the out-of-service taint. */
export function isOutOfService(node: LiveObject): boolean {
  const parsed = v.safeParse(nodeSchema, node);
  return parsed.success && parsed.output.spec.taints?.some(({ key }) => key === OUT_OF_SERVICE) === true;
}
