import type { DeploymentRef } from '../../../scripts/e2e/operator-manifest.ts';

/** The name of the RoleBinding that gives the operator access to Secrets in a test namespace. */
export const CERTIFICATES_BINDING = 'quorate-operator-secrets';

/** Returns the RoleBinding that the chart value `certificateNamespaces` would create. */
export function certificatesBinding(namespace: string, operator: DeploymentRef): unknown {
  return {
    apiVersion: 'rbac.authorization.k8s.io/v1',
    kind: 'RoleBinding',
    metadata: { name: CERTIFICATES_BINDING, namespace },
    roleRef: { apiGroup: 'rbac.authorization.k8s.io', kind: 'ClusterRole', name: CERTIFICATES_BINDING },
    subjects: [{ kind: 'ServiceAccount', name: operator.name, namespace: operator.namespace }],
  };
}
