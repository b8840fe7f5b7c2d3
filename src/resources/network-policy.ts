import type {
  NetworkPolicy,
  NetworkPolicyPeer,
  NetworkPolicyPort,
} from '../adapters/kube/kubernetes-models.ts';
import type { AppliedObject } from './applied-object-types.ts';
import { restoreLabelsOf, selectorLabelsOf, TARGET_CLUSTER_LABEL } from './labels.ts';
import { objectMetadata } from './object-metadata.ts';
import { PORTS } from './ports.ts';
import type { ResolvedSpec } from './resolved-spec.ts';

/**
 * Builds the NetworkPolicy. The peer port is open to members. The agent ports are open to members, the operator and the
 * restore Job that recovers the cluster. The client and metrics ports are open to all. Kubelet probes and hooks are
 * never blocked, because a node can always reach its own Pods.
 */
export function networkPolicy(resolved: ResolvedSpec): AppliedObject<NetworkPolicy> {
  const { names, settings } = resolved;
  const podSelector = { matchLabels: selectorLabelsOf(names.cluster) };
  const members: NetworkPolicyPeer = { podSelector };
  // The second selector is for a recovery that an earlier release started.
  const recoveries = [
    { [TARGET_CLUSTER_LABEL]: names.cluster, 'app.kubernetes.io/component': 'restore' },
    restoreLabelsOf(names.cluster),
  ].map((matchLabels): NetworkPolicyPeer => ({ podSelector: { matchLabels } }));
  return {
    apiVersion: 'networking.k8s.io/v1',
    kind: 'NetworkPolicy',
    metadata: objectMetadata(resolved, names.cluster),
    spec: {
      podSelector,
      policyTypes: ['Ingress'],
      ingress: [
        // The members of a migration's source can run anywhere.
        { from: resolved.isMigrating ? undefined : [members], ports: [tcp(PORTS.peer)] },
        {
          from: [members, ...recoveries, ...operatorOf(settings.operator)],
          ports: [tcp(PORTS.agent), ...(resolved.tls === undefined ? [] : [tcp(PORTS.agentTls)])],
        },
        { ports: [tcp(PORTS.client), tcp(PORTS.metrics), tcp(PORTS.agentMetrics)] },
      ],
    },
  };
}

/** Returns the peer that selects the operator. Every namespace has a label with its name since Kubernetes 1.21. */
function operatorOf(operator: ResolvedSpec['settings']['operator']): readonly NetworkPolicyPeer[] {
  return operator === undefined
    ? []
    : [
        {
          podSelector: { matchLabels: operator.labels },
          namespaceSelector: { matchLabels: { 'kubernetes.io/metadata.name': operator.namespace } },
        },
      ];
}

function tcp(port: number): NetworkPolicyPort {
  return { port, protocol: 'TCP' };
}
