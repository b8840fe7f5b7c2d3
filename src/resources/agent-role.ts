/**
 * The RBAC permissions of the agents: three reads and one write, restricted to named objects. The defragmentation Job
 * uses the same ServiceAccount, and can also evict member Pods.
 */

import type { PolicyRule, Role, RoleBinding, ServiceAccount } from '../adapters/kube/kubernetes-models.ts';
import type { AppliedObject } from './applied-object-types.ts';
import { freeRatioAtStart } from './maintenance/defrag-settings.ts';
import { objectMetadata } from './object-metadata.ts';
import { everyPodNameOf } from './object-names.ts';
import { podTemplate } from './pod-template.ts';
import type { ResolvedSpec } from './resolved-spec.ts';

/** Builds the agent Role. It lists every possible Pod name, so that scaling never changes the permissions. */
export function agentRole(resolved: ResolvedSpec): AppliedObject<Role> {
  const { names } = resolved;
  return {
    apiVersion: 'rbac.authorization.k8s.io/v1',
    kind: 'Role',
    metadata: objectMetadata(resolved, names.agent),
    rules: [
      { apiGroups: ['apps'], resources: ['statefulsets'], resourceNames: [names.cluster], verbs: ['get'] },
      {
        apiGroups: [''],
        resources: ['configmaps'],
        resourceNames: [names.formation],
        verbs: ['get', 'update'],
      },
      {
        apiGroups: [''],
        resources: ['pods'],
        resourceNames: everyPodNameOf(names.cluster),
        verbs: ['get'],
      },
      ...(freeRatioAtStart(resolved) === undefined ? [] : [evictionRule(names.cluster)]),
      ...namespaceRules(resolved),
    ],
  };
}

/** A migrating member leaves the source when its namespace is deleted. A Role can grant access to its own namespace. */
function namespaceRules({ isMigrating, namespace }: ResolvedSpec): readonly PolicyRule[] {
  return isMigrating && namespace !== undefined
    ? [{ apiGroups: [''], resources: ['namespaces'], resourceNames: [namespace], verbs: ['get'] }]
    : [];
}

function evictionRule(cluster: string): PolicyRule {
  const resourceNames = everyPodNameOf(cluster);
  return { apiGroups: [''], resources: ['pods/eviction'], resourceNames, verbs: ['create'] };
}

/**
 * Binds the Role to the agents. If the user sets another ServiceAccount, the default ServiceAccount stays bound for the
 * Pods that have not been replaced yet. A subject without a namespace is in the namespace of the binding.
 */
export function agentRoleBinding(resolved: ResolvedSpec): AppliedObject<RoleBinding> {
  const { agent } = resolved.names;
  const accounts = new Set([agent, podTemplate(resolved).spec.serviceAccountName]);
  return {
    apiVersion: 'rbac.authorization.k8s.io/v1',
    kind: 'RoleBinding',
    metadata: objectMetadata(resolved, agent),
    roleRef: { apiGroup: 'rbac.authorization.k8s.io', kind: 'Role', name: agent },
    subjects: [...accounts].map((name) => ({ kind: 'ServiceAccount', name })),
  };
}

/** Builds the ServiceAccount of the agents. Only the agent container mounts its token. */
export function serviceAccount(resolved: ResolvedSpec): AppliedObject<ServiceAccount> {
  return {
    apiVersion: 'v1',
    kind: 'ServiceAccount',
    metadata: objectMetadata(resolved, resolved.names.agent),
    automountServiceAccountToken: false,
  };
}
