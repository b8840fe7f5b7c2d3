/** Builds the NetworkPolicies of an EtcdCluster from the network flows. */

import type { NetworkPolicy, NetworkPolicyPeer } from '../adapters/kube/kubernetes-models.ts';
import type { Labels } from '../api/types/kubernetes.ts';
import type { AppliedMetadata, AppliedObject } from './applied-object-types.ts';
import { restoreLabelsOf, selectorLabelsOf, TARGET_CLUSTER_LABEL } from './labels.ts';
import { EXTERNAL_PEERS, egressRules, ingressRules, type Party, type PartyPeers } from './network-flows.ts';
import { objectMetadata } from './object-metadata.ts';
import { NAMESPACE_NAME_LABEL } from './read/evaluate-network-policies.ts';
import type { ResolvedSpec } from './resolved-spec.ts';

/** Builds the policies of the members and of the Jobs. */
export function networkPolicies(resolved: ResolvedSpec): readonly AppliedObject<NetworkPolicy>[] {
  const { cluster } = resolved.names;
  const peers = peersOf(resolved);

  // The first egress rule for a Pod blocks all its other connections, including those of the user's sidecars.
  const egress = resolved.isEgressRestricted ? egressRules('members', peers) : undefined;
  const members = policy(objectMetadata(resolved, cluster), {
    podSelector: { matchLabels: selectorLabelsOf(cluster) },
    policyTypes: egress ? ['Ingress', 'Egress'] : ['Ingress'],
    ingress: ingressRules(['members'], peers),
    egress,
  });

  // The name of a cluster has no dot, so this name cannot be that of another cluster's policy.
  const metadata = objectMetadata(resolved, `${cluster}.jobs`);
  return [members, jobPolicy(metadata, { [TARGET_CLUSTER_LABEL]: cluster }, ['jobs', 'restore'], peers)];
}

/** Builds a policy for the Job Pods with these labels, which accept the connections to `parties`. */
export function jobPolicy(
  metadata: AppliedMetadata,
  matchLabels: Labels,
  parties: readonly Party[],
  peers = EXTERNAL_PEERS,
): AppliedObject<NetworkPolicy> {
  return policy(metadata, {
    podSelector: { matchLabels },
    policyTypes: parties.length > 0 ? ['Ingress', 'Egress'] : ['Egress'],
    ingress: parties.length > 0 ? ingressRules(parties, peers) : undefined,
    egress: egressRules('jobs', peers),
  });
}

function policy(
  metadata: AppliedMetadata,
  spec: NonNullable<NetworkPolicy['spec']>,
): AppliedObject<NetworkPolicy> {
  return { apiVersion: 'networking.k8s.io/v1', kind: 'NetworkPolicy', metadata, spec };
}

function peersOf({ names: { cluster }, settings: { operator }, isMigrating }: ResolvedSpec): PartyPeers {
  return {
    ...EXTERNAL_PEERS,
    members: [podsWith(selectorLabelsOf(cluster))],
    // The second selector is for a recovery that an earlier release started.
    restore: [
      podsWith({ [TARGET_CLUSTER_LABEL]: cluster, 'app.kubernetes.io/component': 'restore' }),
      podsWith(restoreLabelsOf(cluster)),
    ],
    operator: operator && [
      {
        ...podsWith(operator.labels),
        namespaceSelector: { matchLabels: { [NAMESPACE_NAME_LABEL]: operator.namespace } },
      },
    ],
    source: isMigrating ? 'anywhere' : undefined,
  };
}

export function podsWith(matchLabels: Labels): NetworkPolicyPeer {
  return { podSelector: { matchLabels } };
}
