/** The parts of a member Pod that users cannot change because data safety depends on them, with the reason for each. */

/** For each field, the clause that completes the message `podTemplate.spec.FIELD cannot be changed: …`. */
export type Reasons = Readonly<Record<string, string>>;

const DNS_NAME_REASON = 'members find each other by the DNS names that the StatefulSet assigns';

export const POD_FIELDS: Reasons = {
  restartPolicy: 'the containers of a member must be restarted in place',
  activeDeadlineSeconds: 'a deadline would terminate healthy members',
  hostname: DNS_NAME_REASON,
  subdomain: DNS_NAME_REASON,
  terminationGracePeriodSeconds:
    'the agent must also know this value; set podTemplate.terminationGracePeriodSeconds instead',
  serviceAccount: 'Kubernetes gives precedence to serviceAccountName; set that field instead',
};

/** The reason why only the agent controls how etcd starts. */
export const START = 'etcd must not start until the agent has chosen its configuration';
const READINESS_REASON = 'if a Pod is wrongly reported as ready, Kubernetes can evict another member';

/** The protected fields of the containers in `MEMBER_CONTAINERS`. */
export const CONTAINER_FIELDS: Reasons = {
  command: START,
  args: START,
  workingDir: START,
  'securityContext.readOnlyRootFilesystem': START,
  image: 'set the etcd image in spec.image, and the agent image in the operator settings',
  lifecycle: 'the hooks let a member leave the cluster or transfer leadership before it stops',
  restartPolicy: START,
  restartPolicyRules: START,
  startupProbe: READINESS_REASON,
  readinessProbe: READINESS_REASON,
  'resources.limits.ephemeral-storage':
    'Kubernetes evicts a Pod that exceeds this limit; set it in resources or agent.resources instead',
};

export const MEMBERS_CONTAINERS: readonly string[] = ['etcd', 'agent', 'gate'];

/** The reserved volume names. The TLS volume names are reserved even in Pods that do not use TLS. */
export const MEMBERS_VOLUMES: readonly string[] = [
  'data',
  'gate',
  'api-access',
  'tls-client',
  'tls-peer',
  'tls-agent',
];
