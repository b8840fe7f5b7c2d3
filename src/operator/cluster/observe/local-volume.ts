/** Where a volume lies that cannot leave its node, and whether that node is gone for good. */
import * as v from 'valibot';
import type { LiveObject } from '../../../adapters/kube/kube-object.ts';
import { maybe } from '../../../resources/read/pod-problem.ts';

/** Labels that each node has for itself; drivers of local volumes bind volumes to one of them. */
const LABELS_OF_ONE_NODE: readonly string[] = [
  'kubernetes.io/hostname',
  'openebs.io/nodename',
  'topology.topolvm.io/node',
];
/** Set by people, and by clouds, on a node that is off and will not come back as it was (Kubernetes 1.28). */
const OUT_OF_SERVICE = 'node.kubernetes.io/out-of-service';

const volumeSchema = v.object({
  spec: v.object({
    claimRef: v.object({ uid: v.string() }),
    nodeAffinity: v.object({
      required: v.object({
        nodeSelectorTerms: v.strictTuple([
          v.strictObject({
            matchExpressions: v.strictTuple([
              v.strictObject({
                key: v.picklist(LABELS_OF_ONE_NODE),
                operator: v.literal('In'),
                values: v.strictTuple([v.string()]),
              }),
            ]),
          }),
        ]),
      }),
    }),
  }),
});

/** The label selector of the one node that has this claim's volume; undefined for volumes that can move, and where it is not clear. */
export function nodeOfVolume(volume: LiveObject, claimUid: string): string | undefined {
  const parsed = v.safeParse(volumeSchema, volume);
  if (!parsed.success || parsed.output.spec.claimRef.uid !== claimUid) {
    return undefined;
  }
  const [term] = parsed.output.spec.nodeAffinity.required.nodeSelectorTerms;
  const [{ key, values }] = term.matchExpressions;
  return `${key}=${values[0]}`;
}

const nodeSchema = v.object({
  spec: v.object({ taints: maybe(v.array(v.object({ key: v.string() }))) }),
});

/** Whether somebody has said that this node does not come back as it was. */
export function isOutOfService(node: LiveObject): boolean {
  const parsed = v.safeParse(nodeSchema, node);
  return parsed.success && parsed.output.spec.taints?.some(({ key }) => key === OUT_OF_SERVICE) === true;
}
