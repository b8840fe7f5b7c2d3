/** Reads where a Pod may run, and compares that with the Nodes. */

import type { Affinity, KubeNode, Pod, PodSpec } from '../../adapters/kube/kubernetes-models.ts';
import type { Labels } from '../../api/types/kubernetes.ts';
import { matchesSelector } from './evaluate-network-policies.ts';

type Taint = NonNullable<NonNullable<KubeNode['spec']>['taints']>[number];
type NodeTerms = NonNullable<
  NonNullable<Affinity['nodeAffinity']>['requiredDuringSchedulingIgnoredDuringExecution']
>;

export type ObservedNode = {
  readonly name: string;
  readonly labels: Labels;
  readonly taints: readonly Taint[];
};

/** The constraints of a Pod after admission, which can add to those of the spec. */
export type Placement = Pick<PodSpec, 'nodeSelector' | 'tolerations'> & {
  readonly terms?: NodeTerms | undefined;
};

/** Kubernetes also taints a node that is cordoned or not ready. */
export function readNode({ metadata: { name, labels = {} }, spec }: KubeNode): ObservedNode {
  return { name, labels, taints: (spec?.taints ?? []).filter(({ effect }) => effect !== 'PreferNoSchedule') };
}

/** Returns undefined if the Pod has only the tolerations that Kubernetes gives every Pod. */
export function readPlacement({ spec }: Pod): Placement | undefined {
  const tolerations = spec?.tolerations?.filter(({ tolerationSeconds }) => tolerationSeconds === undefined);
  const terms = spec?.affinity?.nodeAffinity?.requiredDuringSchedulingIgnoredDuringExecution;
  return spec?.nodeSelector || terms || tolerations?.length
    ? { nodeSelector: spec?.nodeSelector, tolerations, terms }
    : undefined;
}

export function matchesNode({ nodeSelector, terms }: Placement, { name, labels }: ObservedNode): boolean {
  const matchesTerm = ({ matchExpressions, matchFields }: NodeTerms['nodeSelectorTerms'][number]): boolean =>
    matchesSelector({ matchExpressions }, labels) &&
    matchesSelector({ matchExpressions: matchFields }, { 'metadata.name': name });
  return (
    matchesSelector({ matchLabels: nodeSelector }, labels) &&
    terms?.nodeSelectorTerms.some(matchesTerm) !== false
  );
}

/** Returns the keys of the node's taints that keep the Pod away. */
export function untoleratedTaints({ tolerations = [] }: Placement, node: ObservedNode): readonly string[] {
  const isTolerated = (taint: Taint): boolean =>
    tolerations.some(
      ({ key, operator, value = '', effect }) =>
        (!key || key === taint.key) &&
        (!effect || effect === taint.effect) &&
        (operator === 'Exists' || value === (taint.value ?? '')),
    );
  return node.taints.filter((taint) => !isTolerated(taint)).map(({ key }) => key);
}

export function canRunOn(placement: Placement, node: ObservedNode): boolean {
  return matchesNode(placement, node) && untoleratedTaints(placement, node).length === 0;
}
