/** The parts of a member Pod that users cannot change because data safety depends on them, with the reason for each. */

/** For each field, the clause that completes the message `podTemplate.spec.FIELD cannot be changed: …`. */
export type ProtectedFields = Readonly<Record<string, string>>;

const DNS_NAME_REASON = 'members find each other by the DNS names that the StatefulSet assigns';

export const PROTECTED_POD_FIELDS: ProtectedFields = {
  restartPolicy: 'the containers of a member must be restarted in place, within the same Pod',
  activeDeadlineSeconds: 'a deadline would terminate healthy members',
  hostname: DNS_NAME_REASON,
  subdomain: DNS_NAME_REASON,
  terminationGracePeriodSeconds:
    'the agent must also know the termination grace period; set podTemplate.terminationGracePeriodSeconds instead',
  serviceAccount: 'Kubernetes gives precedence to serviceAccountName; set serviceAccountName instead',
};

/** The reason why only the agent controls how etcd starts. */
export const ETCD_START_REASON =
  'etcd must not start until the agent has chosen its configuration (whether to bootstrap, join or resume)';
const READINESS_REASON =
  'if a Pod is wrongly reported as ready, Kubernetes can evict another member too early';

/** The protected fields of the containers in `MEMBER_CONTAINERS`. */
export const PROTECTED_CONTAINER_FIELDS: ProtectedFields = {
  command: ETCD_START_REASON,
  args: ETCD_START_REASON,
  workingDir: ETCD_START_REASON,
  'securityContext.readOnlyRootFilesystem': ETCD_START_REASON,
  image: 'set the etcd image in spec.image, and the agent image in the operator settings',
  lifecycle: 'the preStop hooks let a member leave the cluster or transfer leadership before it stops',
  restartPolicy: ETCD_START_REASON,
  restartPolicyRules: ETCD_START_REASON,
  startupProbe: READINESS_REASON,
  readinessProbe: READINESS_REASON,
  'resources.limits.ephemeral-storage':
    'Kubernetes evicts a Pod that exceeds its ephemeral-storage limit; set the limit in resources or agent.resources instead',
};

export const MEMBER_CONTAINERS: readonly string[] = ['etcd', 'agent', 'gate'];

/** The reserved volume names. The TLS volume names are reserved even in Pods that do not use TLS. */
export const MEMBER_VOLUMES: readonly string[] = [
  'data',
  'gate',
  'api-access',
  'tls-client',
  'tls-peer',
  'tls-agent',
];
