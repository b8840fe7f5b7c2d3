/** What of the members' Pods no owner can change, since the safety of the data hangs on it, and why. */

/** A sentence's end for each field, as in `podTemplate.spec.FIELD cannot be changed: …`. */
export type Reasons = Readonly<Record<string, string>>;

const NAMES = 'members find each other by the names that the StatefulSet gives them';

export const POD_FIELDS: Reasons = {
  restartPolicy: 'members are started again where they are',
  activeDeadlineSeconds: 'it would end members that are well',
  hostname: NAMES,
  subdomain: NAMES,
  terminationGracePeriodSeconds:
    'agents have to know it, too; podTemplate.terminationGracePeriodSeconds sets both',
  serviceAccount: 'Kubernetes prefers serviceAccountName, which can be set',
};

/** Why nobody but the agent decides how etcd starts. */
export const START = 'no etcd may start before its agent has decided how';
const READINESS = 'a Pod that only seems ready lets Kubernetes evict the next one';

/** Of `MEMBERS_CONTAINERS`. */
export const CONTAINER_FIELDS: Reasons = {
  command: START,
  args: START,
  workingDir: START,
  'securityContext.readOnlyRootFilesystem': START,
  image: 'spec.image sets that of etcd, and the operator’s settings that of agents',
  lifecycle: 'a member leaves the cluster, or hands over its leadership, before it stops',
  restartPolicy: START,
  restartPolicyRules: START,
  startupProbe: READINESS,
  readinessProbe: READINESS,
  'resources.limits.ephemeral-storage':
    'Kubernetes evicts the Pod beyond it; resources and agent.resources set it',
};

export const MEMBERS_CONTAINERS: readonly string[] = ['etcd', 'agent', 'gate'];

/** Also those that a Pod has with TLS alone: in others their names are kept free. */
export const MEMBERS_VOLUMES: readonly string[] = [
  'data',
  'gate',
  'api-access',
  'tls-client',
  'tls-peer',
  'tls-agent',
];
