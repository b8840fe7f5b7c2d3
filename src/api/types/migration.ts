/** The live migration of an EtcdCluster. See etcd-cluster.ts for how these types are used. */
import type { SubdomainName } from './kubernetes.ts';

/** A live migration from another etcd cluster, the source. The new members join the source and then replace its members. */
export interface MigrationSpec {
  /**
   * Client URLs of the source, such as `http://etcd.shop.svc:2379`. One URL is enough. If the source has
   * authentication enabled, it is accessed as root, with `security.auth.rootPasswordSecret` or with a certificate.
   * @minItems 1
   * @maxItems 9
   */
  readonly endpoints: readonly EndpointURL[];
  /**
   * `Join` adds new members and pauses while the source still has a majority. `CutOver` confirms the migration, which
   * can be aborted only by a deletion once the state is `CuttingOver`. `Abort` removes the new members from the source.
   * @default "Join"
   */
  readonly action?: 'Join' | 'CutOver' | 'Abort';
  /**
   * The names of the source members that may be removed. In the state `Retiring`, a member is removed only if it is
   * listed here and the leader no longer hears from it. `kubectl etcd migrate --cut-over` adds the names one at a time.
   * @maxItems 9
   * @assumed none
   */
  readonly releasedMembers?: readonly SourceMemberName[];
  /**
   * The name of an EtcdBackup whose backup store receives a backup of the source before the first member joins.
   * @assumed a scheduled EtcdBackup of this cluster
   */
  readonly backupName?: SubdomainName;
  /**
   * Starts the migration without a backup. Use this field only if you have taken a backup yourself.
   * @assumed false
   */
  readonly skipBackup?: boolean;
  /**
   * The name of a Secret with a client certificate for the source (`tls.crt`, `tls.key`) and the CA of the source's
   * server certificates (`ca.crt`).
   * @assumed the agents' certificate, which the source accepts if `security.tls.caSecret` holds its CA and key
   */
  readonly clientCertificateSecret?: SubdomainName;
  /**
   * Set this field if the source runs with `--peer-auto-tls`. Peer TLS of the new cluster must be disabled until the
   * migration has completed.
   * @assumed false
   */
  readonly peerAutoTLS?: boolean;
}

/**
 * The client URL of an etcd member or Service.
 * @maxLength 300
 */
export type EndpointURL = string;

/**
 * The name of a member in the member list of the source.
 * @maxLength 253
 */
export type SourceMemberName = string;

/** The progress of a live migration. */
export interface MigrationStatus {
  /** The current step. */
  readonly state:
    | 'Checking'
    | 'BackingUp'
    | 'Joining'
    | 'Paused'
    | 'CuttingOver'
    | 'Retiring'
    | 'Completed'
    | 'Aborting'
    | 'Aborted';
  /** A stable code for what the migration is waiting for. */
  readonly reason: string;
  /** What the migration is waiting for, and what to do. */
  readonly message: string;
  /** How to return to the source from the current step. */
  readonly wayBack: string;
  /** The members that the source had when the migration started, and those that it has added since. */
  readonly sourceMembers?: readonly SourceMemberStatus[];
  /** The name of the source member to release and stop now. Absent while it is not safe to stop a member. */
  readonly memberToStop?: string;
}

/** A member of the source. */
export interface SourceMemberStatus {
  /** The name of the member. */
  readonly name: string;
  /** The peer URL of the member. */
  readonly peerURL: string;
  /** Whether the member has been removed from the cluster. */
  readonly removed: boolean;
}
