/** Decides how many Pods a local cluster has while it scales. A scale-down follows the rules of the operator. */

import { mayVote, membershipOf } from '../../cluster/members/last-known-member-list.ts';
import { planReturn, planScaleDown, type SizePlan } from '../../cluster/scale-down.ts';
import type { AgentStatus } from '../../model/agent-status.ts';
import type { ObservedCluster, ObservedPod } from '../../resources/read/observed-cluster.ts';
import { readRecord } from '../../resources/read/parse-kubernetes-objects.ts';
import { PLAIN } from '../../resources/tls-mode.ts';
import { formationNameOf } from './cluster-paths-and-addresses.ts';
import { type ApiState, configMapNamed, desiredSizeOf, type LocalPod } from './fake-api-state.ts';

export type SizeFacts = {
  readonly state: ApiState;
  /** The statuses of the agents that responded, by ordinal. */
  readonly statuses: ReadonlyMap<number, AgentStatus>;
  /** The smallest size that gives a Pod to every volume with member data. */
  readonly sizeOnVolumes: number;
  readonly nowMs: number;
};

/** Returns the number of Pods for a cluster that has none yet. All members must resume before any can leave. */
export function initialReplicas(desired: number, sizeOnVolumes: number): number {
  return desired === 0 ? 0 : Math.max(desired, sizeOnVolumes);
}

/** `isComplete` is set once the cluster has the desired size, and no departed voter can be needed again. */
export function planReplicaCount(facts: SizeFacts): SizePlan & { readonly isComplete?: boolean } {
  const desired = desiredSizeOf(facts.state);
  const { replicas } = facts.state.statefulSet;
  if (desired === 0 || replicas === 0) {
    return { replicas: initialReplicas(desired, facts.sizeOnVolumes), isComplete: desired === 0 };
  }

  const observed = observedClusterOf(facts);
  const { members, source } = membershipOf(observed);
  const isComplete =
    source === 'voter' && members.filter(mayVote).every(({ ordinal = 0 }) => ordinal < desired);
  return (
    planReturn(observed, Math.max(replicas, desired)) ??
    (desired < replicas ? planScaleDown(observed, replicas, desired) : { replicas: desired, isComplete })
  );
}

function observedClusterOf({ state, statuses, nowMs }: SizeFacts): ObservedCluster {
  const { name } = state.statefulSet;
  const formation = configMapNamed(state, formationNameOf(name));
  const metadata = { name: formation?.name, resourceVersion: String(formation?.resourceVersion) };

  return {
    nowMs,
    cluster: { apiVersion: 'etcd.etcd.io/v1alpha1', kind: 'EtcdCluster', metadata: { name }, spec: {} },
    statefulSet: undefined,
    pods: state.pods.map((pod) => observedPodOf(pod, statuses.get(pod.ordinal), nowMs)),
    claims: [],
    record: readRecord(formation && { metadata, data: formation.data }),
  };
}

/** The local kubelet has no readiness probes, so the agent's report decides. */
function observedPodOf(pod: LocalPod, status: AgentStatus | undefined, nowMs: number): ObservedPod {
  return {
    name: pod.name,
    ordinal: pod.ordinal,
    uid: pod.uid,
    createdAtMs: Date.parse(pod.createdAt),
    deleting: pod.deletion !== null,
    ...(pod.deletion && { endsByMs: Date.parse(pod.deletion.timestamp) }),
    ready: status?.decision.stage === 'serving' && status.etcd.leaderId !== null,
    etcdRuns: pod.phase === 'Running',
    revision: undefined,
    version: undefined,
    tls: PLAIN,
    nodeName: undefined,
    podIP: pod.podIp ?? undefined,
    problem: undefined,
    agent: status ? { kind: 'heard', status, reportedAtMs: nowMs, reachable: true } : { kind: 'never' },
  };
}
