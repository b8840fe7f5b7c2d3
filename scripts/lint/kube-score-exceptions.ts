/** The kube-score findings that are accepted, with the reason for each. An unused exception fails the lint. */
export type KubeScoreException = {
  /** The ID of the check (`kube-score list`). */
  readonly check: string;
  /** Matches the text of the finding: the object (`Kind/name`), the container if any, and the message of the check. */
  readonly finding: RegExp;
  readonly reason: string;
};

export const KUBE_SCORE_EXCEPTIONS: readonly KubeScoreException[] = [
  {
    check: 'container-image-pull-policy',
    finding: /./,
    reason:
      'The quorate and etcd tags are immutable, and a member must be able to restart while the registry is unavailable, so the policy is IfNotPresent.',
  },
  {
    check: 'container-ephemeral-storage-request-and-limit',
    finding: /./,
    reason:
      'Root file systems are read-only, and only logs are written outside of volumes. A limit could evict a member because of log rotation.',
  },
  {
    check: 'container-resources',
    finding: /^StatefulSet\/.* \((agent|gate)\) CPU limit/,
    reason: 'Throttling would stretch the agent’s 0.2 s startup to seconds, during which etcd cannot start.',
  },
  {
    check: 'container-resources',
    finding: /^Deployment\/.* \(operator\) CPU limit/,
    reason:
      'The operator is mostly idle, and throttling it when it is busy would delay every cluster. Only its memory is limited.',
  },
  {
    check: 'pod-networkpolicy',
    finding: /^StatefulSet\//,
    reason:
      'The policy is opt-in (spec.security.networkPolicy), because a default policy would block clients that the operator does not know about.',
  },
  {
    check: 'pod-networkpolicy',
    finding: /^Deployment\//,
    reason:
      'The policy is opt-in in the chart (networkPolicy.enabled), because the address of the API server is not known in advance.',
  },
  {
    check: 'networkpolicy-targets-pod',
    finding: /^NetworkPolicy\/demo\.jobs /,
    reason: 'The policy selects the Pods of backup and restore Jobs, which are created later.',
  },
  {
    check: 'container-security-context-user-group-id',
    finding: /^Deployment\//,
    reason:
      'The image sets user and group 65532. The Pod sets neither, so that a platform such as OpenShift can assign them.',
  },
  {
    check: 'deployment-replicas',
    finding: /^Deployment\//,
    reason:
      'Clusters run, recover and keep their quorum without an operator. A chart value adds a second replica.',
  },
  {
    check: 'deployment-has-host-podantiaffinity',
    finding: /^Deployment\//,
    reason:
      'A topologySpreadConstraint across nodes has the same effect, and unlike anti-affinity it scales.',
  },
  {
    check: 'container-security-context-user-group-id',
    finding: /^StatefulSet\/demo /,
    reason: 'The golden cluster that sets every field specifies this user.',
  },
  {
    check: 'statefulset-has-host-podantiaffinity',
    finding: /^StatefulSet\/demo /,
    reason:
      'The golden cluster that sets every field specifies its own affinity, which replaces the default.',
  },
  {
    check: 'service-type',
    finding: /^Service\/demo-client /,
    reason: 'The golden cluster that sets every field specifies a NodePort.',
  },
];
