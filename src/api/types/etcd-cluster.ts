/**
 * Kind EtcdCluster of etcd.etcd.io/v1alpha1. These types are the one source of the CRD, of `docs/api.md`
 * and of what users import: doc comments become descriptions, tags become validation.
 */

import type { EtcdClusterStatus } from './cluster-status.ts';
import type { JobPodTemplate } from './job-pod-template.ts';
import type { Annotations, ObjectMeta, Quantity, ResourceRequirements, SubdomainName } from './kubernetes.ts';
import type { PodTemplateSpec } from './pod-template-spec.ts';
import type { SecuritySpec } from './security-spec.ts';
import type { StorageSpec } from './storage-spec.ts';
import type { CronLine, HistoryID, PointInTime } from './times.ts';

/**
 * An etcd cluster that forms, scales and heals by itself.
 * @kind etcdclusters etcd
 * @column Phase string .status.phase
 * @column Size integer .spec.size
 * @column Ready integer .status.readyReplicas
 * @column Leader string .status.leader
 * @column Version string .status.version
 * @column Age date .metadata.creationTimestamp
 * @wideColumn Endpoints string .status.clientEndpoints[0]
 * @wideColumn Message string .status.message
 * @scale .spec.size .status.readyReplicas .status.selector
 */
export interface EtcdCluster {
  readonly apiVersion: 'etcd.etcd.io/v1alpha1';
  readonly kind: 'EtcdCluster';
  readonly metadata: ObjectMeta;
  /**
   * What the cluster should be. Every field has a default.
   * @default {}
   */
  readonly spec: EtcdClusterSpec;
  /** What the cluster is. */
  readonly status?: EtcdClusterStatus;
}

/**
 * The name of an EtcdCluster, after which its Services are named.
 * @pattern ^[a-z]([-a-z0-9]*[a-z0-9])?$
 * @maxLength 52
 */
export type ClusterName = string;

/** What an etcd cluster should be. */
export interface EtcdClusterSpec {
  /**
   * How many members. Odd, because an even number survives no more failures than one less. 0 hibernates the
   * cluster: no Pods, all data and the whole membership kept.
   * @default 3
   * @format int32
   * @minimum 0
   * @maximum 9
   */
  readonly size?: number;
  /**
   * etcd's version, with or without a leading `v`. 3.5, 3.6 and 3.7 are supported, one minor up at a time.
   * @default "v3.6.16"
   * @pattern ^v?3\.[0-9]+\.[0-9]+$
   * @maxLength 16
   */
  readonly version?: string;
  /**
   * Image repository of etcd, without a tag: `version` says which.
   * @default "quay.io/coreos/etcd"
   * @pattern ^[A-Za-z0-9][A-Za-z0-9._:/@-]*$
   * @maxLength 255
   */
  readonly repository?: string;
  /**
   * A whole reference to an image of etcd, in place of `repository`, such as
   * `registry.example:5000/mirror/etcd@sha256:…` or one with a tag of your own. `version` says what is in it.
   * @minLength 1
   * @maxLength 512
   */
  readonly image?: string;
  /** Where members keep their data. */
  readonly storage?: StorageSpec;
  /** TLS, etcd's own authentication, and who may reach the cluster. */
  readonly security?: SecuritySpec;
  /**
   * Compute resources of the etcd containers, just as they are given: what is left out beside a request or a limit is
   * not set, such as the limit of the CPU.
   * @assumed requests of 100m and 128Mi, limits of 1000m and 1Gi
   */
  readonly resources?: ResourceRequirements;
  /** The agents that run beside etcd. */
  readonly agent?: AgentSpec;
  /** How etcd itself is tuned. */
  readonly etcd?: EtcdOptionsSpec;
  /** What the members' Pods get beside what the operator sets. */
  readonly podTemplate?: PodTemplateSpec;
  /** Settings for the Pods of all Jobs of this cluster: backups, archives, restore tests, restores and defragmentation. */
  readonly jobPodTemplate?: JobPodTemplate;
  /** The Service that clients use. */
  readonly clientService?: ClientServiceSpec;
  /**
   * IP families of the Services of the cluster. The first one of a Service that has an address cannot change: delete the
   * Service `NAME-client`, which is then made anew.
   * @assumed that of the Kubernetes cluster
   * @maxItems 2
   */
  readonly ipFamilies?: readonly ('IPv4' | 'IPv6')[];
  /**
   * Whether those Services have one family or both.
   * @assumed SingleStack, or RequireDualStack where `ipFamilies` names both
   */
  readonly ipFamilyPolicy?: 'SingleStack' | 'PreferDualStack' | 'RequireDualStack';
  /** Regular upkeep. */
  readonly maintenance?: MaintenanceSpec;
  /** Makes a last backup before the cluster is deleted, for up to 15 minutes. */
  readonly backupBeforeDelete?: LastBackupSpec;
  /** The one explicit way out of a lost quorum. Nothing else ever recovers by itself. */
  readonly recovery?: RecoverySpec;
  /**
   * Leaves everything as it is until false again: the operator only observes.
   * @default false
   */
  readonly pause?: boolean;
}

/** Where the last backup of a cluster is stored. */
export interface LastBackupSpec {
  /** Name of an EtcdBackup in the same namespace: it is stored where, and as, that one stores its own. */
  readonly backupName: SubdomainName;
}

/** The agents that run beside etcd. */
export interface AgentSpec {
  /**
   * Compute resources of the agents' containers, and of the one that prepares the Pod where sidecars are ordinary
   * containers; just as they are given.
   * @assumed requests of 20m and 96Mi, a limit of 192Mi, and one of 500m where `resources` limits the CPU of etcd
   */
  readonly resources?: ResourceRequirements;
}

/** How etcd itself is tuned. What is left out is etcd's own default. */
export interface EtcdOptionsSpec {
  /**
   * Size of the database at which etcd refuses writes, such as `4Gi`. The volume has to hold it twice, and
   * etcd's log; etcd advises against more than 8Gi.
   * @assumed 2Gi, or what the volume holds
   */
  readonly quotaBackendBytes?: Quantity;
  /**
   * How history is compacted by itself.
   * @assumed periodic
   */
  readonly autoCompactionMode?: 'periodic' | 'revision';
  /**
   * How much history stays: a duration such as `30m` for `periodic`, a number for `revision`. All of it when
   * absent.
   * @maxLength 32
   */
  readonly autoCompactionRetention?: string;
  /**
   * When the data of members is compared. `Always`: after each compaction, whenever a member starts, and after a change of
   * the voters or the leader, except for starts that defragment a large database. Only the first holds no client up, so
   * `AfterCompaction` is for databases of gigabytes that are compacted regularly.
   * @assumed Always
   */
  readonly corruptionChecks?: 'Always' | 'AfterCompaction';
  /**
   * Committed entries between two snapshots of the raft log.
   * @assumed 100000 in etcd 3.5, 10000 since 3.6
   * @format int64
   * @minimum 1
   */
  readonly snapshotCount?: number;
  /**
   * Milliseconds between two heartbeats of the leader.
   * @assumed 100
   * @format int32
   * @minimum 10
   * @maximum 5000
   */
  readonly heartbeatIntervalMs?: number;
  /**
   * Milliseconds without a heartbeat until a follower stands for election; at least five heartbeats.
   * @assumed 1000
   * @format int32
   * @minimum 50
   * @maximum 50000
   */
  readonly electionTimeoutMs?: number;
  /**
   * Further options by etcd's own names, such as `max-request-bytes`. What the agent owns is refused by name.
   * @maxProperties 64
   */
  readonly extraArgs?: Readonly<Record<string, OptionText>>;
}

/**
 * The value of an option, as on etcd's command line.
 * @maxLength 1000
 */
export type OptionText = string;

/** The Service that clients use. */
export interface ClientServiceSpec {
  /**
   * Type of the Service.
   * @default "ClusterIP"
   */
  readonly type?: 'ClusterIP' | 'NodePort' | 'LoadBalancer';
  /** Annotations of the Service. */
  readonly annotations?: Annotations;
  /**
   * Which implementation makes the load balancer.
   * @assumed the default of the Kubernetes cluster
   * @minLength 1
   * @maxLength 317
   */
  readonly loadBalancerClass?: string;
  /**
   * Networks whose clients the load balancer lets in, such as `10.0.0.0/8`.
   * @assumed all
   * @maxItems 64
   */
  readonly loadBalancerSourceRanges?: readonly NetworkRange[];
  /**
   * The port on every node.
   * @assumed one that Kubernetes picks
   * @format int32
   * @minimum 1
   * @maximum 65535
   */
  readonly nodePort?: number;
}

/**
 * A network in CIDR notation.
 * @maxLength 64
 */
export type NetworkRange = string;

/** Regular upkeep. */
export interface MaintenanceSpec {
  /** Gives back space that compaction freed. */
  readonly defrag?: DefragSpec;
}

/** Regular defragmentation: followers first, the leader last and only after it has handed over. */
export interface DefragSpec {
  /**
   * When, as a cron line of five fields in UTC, or a word such as `@weekly`.
   * @assumed only when etcd has run out of space
   */
  readonly schedule?: CronLine;
  /**
   * Share of a database that must be free before it is worth the stand-still.
   * @default 0.3
   * @minimum 0.01
   * @maximum 0.99
   */
  readonly freeRatio?: number;
}

/** A human's decision to give up what a lost quorum still held. */
export interface RecoverySpec {
  /**
   * One more than `status.generation`; anything else does nothing. It only grows.
   * @format int32
   * @minimum 2
   */
  readonly generation: number;
  /**
   * A recovery runs at most once. Raise this number to try again after a recovery failed or was cancelled;
   * `status.quorumLoss.nextRecovery` has the values to use.
   * @format int32
   * @minimum 1
   * @assumed 1
   */
  readonly attempt?: number;
  /**
   * Where the new generation's data comes from: a member that is left, a backup, or a point in time of a `continuous` one.
   * `Snapshot` is another word for `Backup`.
   */
  readonly from: 'Survivor' | 'Backup' | 'PointInTime' | 'Snapshot';
  /**
   * The member whose data counts, such as `demo-2`.
   * @assumed the one with the newest log
   * @maxLength 63
   */
  readonly survivor?: string;
  /**
   * Name of the EtcdBackup.
   * @assumed one that backs up this cluster regularly
   */
  readonly backupName?: SubdomainName;
  /** The state of this moment, where every change was stored. */
  readonly pointInTime?: PointInTime;
  /** Selects a history if the store has several that fit. */
  readonly history?: HistoryID;
}
