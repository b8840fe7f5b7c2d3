/** The names of a cluster's objects, all derived from the name of the cluster. */
import { createHash } from 'node:crypto';
import { ORDINAL_MAX, podNameOf, serviceHostOf } from '../model/member-names-and-urls.ts';

export type ObjectNames = {
  /** The EtcdCluster, its StatefulSet, its PodDisruptionBudget and its NetworkPolicy. */
  readonly cluster: string;
  /**
   * The ServiceAccount, Role and RoleBinding of the agents. The name has a suffix, because `NAME` could be `default`.
   */
  readonly agent: string;
  /** The ConfigMap with the etcd options. */
  readonly config: string;
  /** The ConfigMap with the formation record. The agent derives the same name. */
  readonly formation: string;
  /** The ConfigMap that owns the cluster's objects during a migration, in addition to the EtcdCluster. */
  readonly migrationOwner: string;
  /** The headless Service through which members find each other. */
  readonly peerService: string;
  /** The Service that clients use. */
  readonly clientService: string;
  /** The Secret with the CA. No Pod mounts it. */
  readonly caSecret: string;
  /** The Secrets with etcd's server certificate, etcd's peer certificate and the agents' certificate. */
  readonly serverSecret: string;
  readonly peerSecret: string;
  readonly agentSecret: string;
  /** The Secret with a client certificate. */
  readonly clientSecret: string;
  /** The Secret with the generated password of the etcd root user, if the user provides no password. */
  readonly rootSecret: string;
  /** The Secret with the endpoints and credentials for applications. */
  readonly connectionSecret: string;
};

/** The name of the volume that holds a member's data, and of its PVC template. */
export const DATA_VOLUME = 'data';

/** Returns the names of the objects of `cluster`. */
export function objectNamesOf(cluster: string): ObjectNames {
  return {
    cluster,
    agent: `${cluster}-agent`,
    config: `${cluster}-config`,
    formation: `${cluster}-formation`,
    migrationOwner: `${cluster}-migration-owner`,
    peerService: `${cluster}-peer`,
    clientService: `${cluster}-client`,
    caSecret: `${cluster}-ca`,
    serverSecret: `${cluster}-server-tls`,
    peerSecret: `${cluster}-peer-tls`,
    agentSecret: `${cluster}-agent-tls`,
    clientSecret: `${cluster}-client-tls`,
    rootSecret: `${cluster}-root`,
    connectionSecret: `${cluster}-connection`,
  };
}

/**
 * Returns the alternate name for an operator Secret whose usual name is taken, because users keep their own
 * certificates in Secrets such as `etcd-server-tls`. No usual name of any cluster has this suffix.
 */
export function alternateSecretName(name: string): string {
  return `${name}-quorate`;
}

/** Returns the name of the Secret with the certificate of the etcd user `user`. */
export function userTlsSecretOf(cluster: string, user: string): string {
  return `${userPrefixOf(cluster, user)}-tls`;
}

/** Returns the name of the connection Secret of the etcd user `user`. */
export function userConnectionSecretOf(cluster: string, user: string): string {
  return `${userPrefixOf(cluster, user)}-connection`;
}

/** A user name that is not valid in an object name is replaced with a prefix of its SHA-256. */
function userPrefixOf(cluster: string, user: string): string {
  const label = LABEL.test(user)
    ? user
    : createHash('sha256').update(user).digest('hex').slice(0, DIGEST_CHARS);
  return `${cluster}-user-${label}`;
}

/** An RFC 1123 label, as Kubernetes 1.34 validates it. */
const LABEL = /^[a-z0-9]([a-z0-9-]{0,61}[a-z0-9])?$/;
/** The probability of a collision among 64 users is 1 in 10¹⁵. */
const DIGEST_CHARS = 16;

/** Returns the DNS name that members, agents and the operator use to reach the member in `pod`. */
export function memberHostOf(
  { peerService }: ObjectNames,
  pod: string,
  namespace: string,
  clusterDomain: string,
): string {
  return `${pod}.${serviceHostOf(peerService, namespace, clusterDomain)}`;
}

/** Returns the name that the StatefulSet controller gives to the PVC of `ordinal`. */
export function claimNameOf(cluster: string, ordinal: number): string {
  return `${DATA_VOLUME}-${podNameOf(cluster, ordinal)}`;
}

/** Returns the names of all Pods that a cluster can ever have. */
export function everyPodNameOf(cluster: string): readonly string[] {
  return Array.from({ length: ORDINAL_MAX + 1 }, (_, ordinal) => podNameOf(cluster, ordinal));
}
