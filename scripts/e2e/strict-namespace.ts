/** What a strict platform puts into a namespace. */

/** The webhook of the test cluster changes every Pod in a namespace with this label. */
export const STRICT_LABEL = 'quorate.test/strict';

/** Pods with this label stand for the user's applications. They are not changed, and all their traffic is allowed. */
export const HELPER_LABEL = 'quorate.test/helper';

export function strictObjects(namespace: string): readonly object[] {
  const policy = (name: string, spec: object) => ({
    apiVersion: 'networking.k8s.io/v1',
    kind: 'NetworkPolicy',
    metadata: { namespace, name },
    spec: { policyTypes: ['Ingress', 'Egress'], ...spec },
  });
  const helpers = { matchExpressions: [{ key: HELPER_LABEL, operator: 'Exists' }] };
  // A Pod is rejected unless each of its containers sets these resources.
  // Tests request thousands of CPUs to get a Pod that is admitted but cannot be scheduled.
  const hard = { 'requests.cpu': '100k', 'requests.memory': '32Gi', 'limits.memory': '64Gi', pods: '60' };

  return [
    policy('default-deny', { podSelector: {} }),
    policy('applications', { podSelector: helpers, ingress: [{}], egress: [{}] }),
    { apiVersion: 'v1', kind: 'ResourceQuota', metadata: { namespace, name: 'platform' }, spec: { hard } },
  ];
}
