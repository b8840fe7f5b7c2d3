/** The state of the certificates that are mounted in an agent's Pod. */

/** The uses of a certificate: etcd's client port, etcd's peer port, and the agent. */
export const SIDES = ['client', 'peer', 'agent'] as const;

export type Side = (typeof SIDES)[number];

/**
 * The leaf certificates of a cluster: for etcd's client port, etcd's peer port, the agents, the shared client, and each
 * etcd user.
 */
export type LeafName = 'server' | 'peer' | 'agent' | 'client' | `user/${string}`;

/** The sides for which etcd reads its CAs only once, at startup (3.5–3.7, etcd-io/etcd#11555). */
export type EtcdSide = Exclude<Side, 'agent'>;

/** Whether etcd can start with the mounted certificates. */
export type CertificatesFinding =
  /** TLS is not enabled. */
  | { readonly kind: 'unused' }
  | { readonly kind: 'usable' }
  | { readonly kind: 'unusable'; readonly why: string };
