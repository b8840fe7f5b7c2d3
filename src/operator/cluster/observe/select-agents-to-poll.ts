import { memberHostOf, objectNamesOf } from '../../../resources/object-names.ts';
import { isPlain } from '../../../resources/tls-mode.ts';
import type { AgentWatch, FollowedPod } from './agent-status-poller.ts';
import type { ClusterObservation } from './observe-cluster.ts';

type FollowAgentsDeps = {
  readonly agents: Pick<AgentWatch, 'follow'>;
  /** Loads the operator's client certificate for agents that are polled over TLS. */
  readonly identities: {
    ensure(key: string, namespace: string, cluster: string, signal: AbortSignal): Promise<void>;
  };
  readonly clusterDomain: string;
};

/** Polls the agents of the cluster's current Pods, and stops polling all others. */
export async function followAgents(
  { agents, identities, clusterDomain }: FollowAgentsDeps,
  observed: Pick<ClusterObservation, 'key' | 'namespace' | 'name' | 'pods' | 'cluster'>,
  signal: AbortSignal,
): Promise<void> {
  const { key, namespace, name, pods, cluster } = observed;
  const names = objectNamesOf(name);
  // While a new cluster domain is rolled out, each member keeps its old DNS name until its Pod is replaced.
  const nameOf = (pod: string): string => {
    const peerURL = cluster.status?.members?.find((member) => member.name === pod)?.peerURL ?? '';
    const known = URL.parse(peerURL)?.hostname;
    return known?.startsWith(memberHostOf(names, pod, namespace, '')) === true
      ? known
      : memberHostOf(names, pod, namespace, clusterDomain);
  };
  const followed = pods.flatMap(({ name: pod, uid, podIP: address, tls }): readonly FollowedPod[] => {
    const secure = isPlain(tls) ? {} : { secureName: nameOf(pod) };
    return address === undefined ? [] : [{ uid, address, ...secure }];
  });
  if (followed.some(({ secureName }) => secureName !== undefined)) {
    await identities.ensure(key, namespace, name, signal);
  }
  agents.follow(key, followed);
}
