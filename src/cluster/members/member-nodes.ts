/** What the Nodes and PersistentVolumes say about the members. The operator and the plugin both report it. */

import type { ObjectReader } from '../../adapters/kube/object-client-interface.ts';
import { FAULT_TOLERANT_VOTERS_MIN, quorumOf } from '../../model/member.ts';
import type { Problem } from '../../model/problem-reason-and-message.ts';
import { findCause } from '../../resources/diagnosis/look-up-problem-advice.ts';
import { VOLUME } from '../../resources/kubernetes-resource-kinds.ts';
import type { ObservedNode, Placement } from '../../resources/read/node-placement.ts';
import { canRunOn, matchesNode, untoleratedTaints } from '../../resources/read/node-placement.ts';
import type { ObservedClaim, ObservedCluster, ObservedPod } from '../../resources/read/observed-cluster.ts';
import type { PodFacts } from '../../resources/read/parse-kubernetes-objects.ts';
import { hasQuorum } from './find-unhealthy-members.ts';

type Members<P extends PodFacts> = { readonly pods: readonly P[]; readonly claims: readonly ObservedClaim[] };

const UNREACHABLE = 'node.kubernetes.io/unreachable';

/** Administrators and cloud providers set this taint on a node that is shut down and will not recover (Kubernetes 1.28). */
export const OUT_OF_SERVICE = 'node.kubernetes.io/out-of-service';

/** A toleration is no remedy for these taints. The most severe comes first. */
const NODE_STATES: ReadonlyMap<string, string> = new Map([
  [OUT_OF_SERVICE, 'is out of service'],
  [UNREACHABLE, 'is not responding'],
  ['node.kubernetes.io/not-ready', 'is not ready'],
  ['node.kubernetes.io/unschedulable', 'is cordoned'],
]);

const NODES_SHOWN_MAX = 3;

/** `replace` is the command that replaces the member, if the others have a quorum. */
export function lostNodeText(node: string | undefined, replace: string | undefined): string {
  const taint = `kubectl taint node ${node} ${OUT_OF_SERVICE}=nodeshutdown:NoExecute`;
  return replace === undefined
    ? `Node ${node} is not responding. Bring the node back. If it is powered off and will not return, run \`${taint}\`.`
    : `Node ${node} is not responding. Bring the node back, or move the member to another node with \`${replace}\`.`;
}

/** Returns the Pods with the state of their nodes, and with the reason why no node accepts an unschedulable Pod. */
export function withNodeFacts<P extends PodFacts>(
  reader: Pick<ObjectReader, 'read'>,
  { pods, claims }: Members<P>,
  nodes: readonly ObservedNode[] | undefined,
  signal: AbortSignal,
): Promise<readonly P[]> {
  const withFacts = async (pod: P): Promise<P> => {
    const { problem, placement = {} } = pod;
    if (nodes === undefined || pod.ready) {
      return pod;
    }
    if (problem?.reason !== 'Unschedulable') {
      const isLost = nodes.some(
        ({ name, taints }) => name === pod.nodeName && taints.some(({ key }) => key === UNREACHABLE),
      );
      return isLost ? { ...pod, isNodeLost: true } : pod;
    }

    const name = claims.find(({ ordinal }) => ordinal === pod.ordinal)?.volumeName;
    const volume = name === undefined ? undefined : await reader.read(VOLUME, { name }, signal);
    const terms = volume?.kind === 'done' ? volume.value.spec?.nodeAffinity?.required : undefined;
    const facts = explainUnschedulable(placement, terms, nodes);
    return facts === undefined ? pod : { ...pod, problem: { ...problem, message: facts } };
  };
  return Promise.all(pods.map(withFacts));
}

/**
 * Returns undefined if a node suits the Pod and its volume. The cause then depends on other Pods, and only the scheduler
 * knows it. The diagnosis table recognizes the first words of each sentence.
 */
export function explainUnschedulable(
  placement: Placement,
  volumeTerms: Placement['terms'],
  nodes: readonly ObservedNode[],
): string | undefined {
  const ofVolume = nodes.filter((node) => matchesNode({ terms: volumeTerms }, node));
  if (nodes.length === 0 || ofVolume.some((node) => canRunOn(placement, node))) {
    return undefined;
  }
  if (ofVolume.length === 0) {
    const labels = volumeTerms?.nodeSelectorTerms.flatMap(({ matchExpressions = [] }) =>
      matchExpressions.map(({ key, values }) => `${key}=${values}`),
    );
    return `The node of the volume is unavailable: no Node has the label ${labels?.join(', ')}.`;
  }

  const matching = ofVolume.filter((node) => matchesNode(placement, node));
  if (matching.length === 0) {
    return `The Pod's node selector and affinity match no node${volumeTerms ? ' that can use its volume' : ''}.`;
  }

  const states = matching.flatMap((node) => {
    const [, state] =
      [...NODE_STATES].find(([key]) => untoleratedTaints(placement, node).includes(key)) ?? [];
    return state === undefined ? [] : `${node.name} ${state}`;
  });
  if (states.length > 0) {
    const subject = volumeTerms ? 'The node of the volume is' : 'The nodes for the Pod are';
    return `${subject} unavailable: ${states.slice(0, NODES_SHOWN_MAX).join(', ')}.`;
  }

  const taints = matching
    .slice(0, NODES_SHOWN_MAX)
    .map((node) => `${untoleratedTaints(placement, node)} on ${node.name}`);
  return `The Pod does not tolerate the taints of its possible nodes: ${taints.join(', ')}.`;
}

/** `member` is the one to move. */
export type Concentration = { readonly message: string; readonly member: PodFacts };

/** Finds a node or a zone that has a quorum of the members, while another one could take a member. */
export function findConcentration(
  pods: readonly PodFacts[],
  nodes: readonly ObservedNode[],
): Concentration | undefined {
  const own = new Map(pods.map((pod) => [pod, nodes.find(({ name }) => name === pod.nodeName)]));
  const within = (
    kind: string,
    domainOf: (node: ObservedNode | undefined) => string | undefined,
  ): Concentration | undefined => {
    const groups = Map.groupBy(pods, (pod) => domainOf(own.get(pod)));
    const [domain, crowd = []] =
      [...groups].find(([, members]) => members.length >= quorumOf(pods.length)) ?? [];
    const member = crowd.at(-1);
    if (domain === undefined || member === undefined) {
      return undefined;
    }

    const hasRoom = (other: string | undefined): boolean =>
      other !== undefined && (groups.get(other)?.length ?? 0) < crowd.length - 1;
    const spare = nodes.find((node) => hasRoom(domainOf(node)) && canRunOn(member.placement ?? {}, node));
    const message = `${crowd.map(({ name }) => name).join(', ')} run ${kind} ${domain}, so its failure would stop the cluster. A member could run ${kind} ${domainOf(spare)} instead.`;
    return spare && { message, member };
  };

  return pods.length < FAULT_TOLERANT_VOTERS_MIN || pods.some(({ nodeName }) => nodeName === undefined)
    ? undefined
    : (within('on the node', (node) => node?.name) ??
        within('in the zone', (node) => node?.labels['topology.kubernetes.io/zone']));
}

/** Returns the command for a status. The scheduler prefers another node and zone for the replacement. */
export function replaceCommandOf({ metadata }: ObservedCluster['cluster'], member: string): string {
  return `kubectl etcd replace ${metadata.name} ${member} -n ${metadata.namespace}`;
}

/** Returns why the node of a member keeps it from running and what to do, or undefined if the node is not the cause. */
export function describeNodeProblem(observed: ObservedCluster, pod: ObservedPod): Problem | undefined {
  const { problem, isNodeLost, name, nodeName } = pod;
  const isStranded = problem !== undefined && findCause(problem) === 'VolumeNodeUnavailable';
  const replace =
    (isNodeLost || isStranded) && hasQuorum(observed) ? replaceCommandOf(observed.cluster, name) : undefined;
  if (isNodeLost) {
    return { reason: 'NodeLost', message: lostNodeText(nodeName, replace) };
  }
  return problem && replace !== undefined
    ? {
        reason: problem.reason,
        message: `${problem.message} To move the member to another node, run \`${replace}\`.`,
      }
    : undefined;
}
