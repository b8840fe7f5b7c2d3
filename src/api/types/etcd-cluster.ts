/**
 * The EtcdCluster kind of etcd.etcd.io/v1alpha1. These types are the single source of the CRD, of `docs/reference/api.md` and of
 * the types that users import. Doc comments become field descriptions, and tags become validation.
 */

import type { ClientServiceSpec } from './client-service-spec.ts';
import type { EtcdClusterStatus } from './cluster-status.ts';
import type { ConnectionSecretSpec } from './connection-secret-spec.ts';
import type { EtcdOptionsSpec } from './etcd-options-spec.ts';
import type { JobPodTemplate } from './job-pod-template.ts';
import type { ObjectMeta, ResourceRequirements, SubdomainName, TemplateMetadata } from './kubernetes.ts';
import type { MigrationSpec } from './migration.ts';
import type { PodTemplateSpec } from './pod-template-spec.ts';
import type { SecuritySpec } from './security-spec.ts';
import type { StorageSpec } from './storage-spec.ts';
import type { CronLine, HistoryID, PointInTime } from './times.ts';

/**
 * An etcd cluster that bootstraps, scales and repairs itself automatically.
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
   * The desired state of the cluster. Every field has a default.
   * @default {}
   */
  readonly spec: EtcdClusterSpec;
  /** The observed state of the cluster. */
  readonly status?: EtcdClusterStatus;
}

/**
 * The name of an EtcdCluster. The names of its Services are derived from it.
 * @pattern ^[a-z]([-a-z0-9]*[a-z0-9])?$
 * @maxLength 52
 */
export type ClusterName = string;

/** The desired state of an etcd cluster. */
export interface EtcdClusterSpec {
  /**
   * The number of members. It must be odd, because an even-sized cluster tolerates no more failures than a cluster with
   * one member fewer. Set it to 0 to hibernate the cluster: no Pods run, and all data and the membership are preserved.
   * @default 3
   * @format int32
   * @minimum 0
   * @maximum 9
   */
  readonly size?: number;
  /**
   * The etcd version, with or without a leading `v`. Versions 3.5, 3.6 and 3.7 are supported. Upgrade one minor version
   * at a time.
   * @default "v3.6.16"
   * @pattern ^v?3\.[0-9]+\.[0-9]+$
   * @maxLength 16
   */
  readonly version?: string;
  /**
   * The repository of the etcd image, without a tag. The tag is derived from `version`.
   * @default "quay.io/coreos/etcd"
   * @pattern ^[A-Za-z0-9][A-Za-z0-9._:/@-]*$
   * @maxLength 255
   */
  readonly repository?: string;
  /**
   * A full etcd image reference to use instead of `repository`, such as `registry.example:5000/mirror/etcd@sha256:…` or
   * a reference with a custom tag. `version` must match the etcd version in the image.
   * @minLength 1
   * @maxLength 512
   */
  readonly image?: string;
  /** The storage for member data. */
  readonly storage?: StorageSpec;
  /** TLS, etcd authentication and network access settings. */
  readonly security?: SecuritySpec;
  /**
   * The compute resources of the etcd containers. The values that you set replace the defaults completely: if you set
   * any request or limit, the values that you omit, such as the CPU limit, stay unset.
   * @assumed requests of 100m and 128Mi, limits of 1000m and 1Gi
   */
  readonly resources?: ResourceRequirements;
  /** Settings for the agent, the sidecar that manages etcd in each member Pod. */
  readonly agent?: AgentSpec;
  /** etcd configuration options. */
  readonly etcd?: EtcdOptionsSpec;
  /**
   * Labels and annotations for every object that is generated for this cluster, including its Pods and the objects of
   * its backups and restores. A change replaces the member Pods. An entry that you remove stays on existing PVCs and
   * Secrets, and on the formation ConfigMap.
   */
  readonly commonMetadata?: TemplateMetadata;
  /** Settings for the member Pods, in addition to those that the operator sets. */
  readonly podTemplate?: PodTemplateSpec;
  /**
   * Settings for the Pods of all Jobs of this cluster: backups, continuous backup, restore tests, restores and
   * defragmentation.
   */
  readonly jobPodTemplate?: JobPodTemplate;
  /** Settings for the Service that clients connect to. */
  readonly clientService?: ClientServiceSpec;
  /**
   * Settings for the Secret `NAME-connection`. A cluster without TLS and authentication gets this Secret only if this
   * field is set, for example to `{}`, because the operator needs the permission to manage Secrets in the namespace.
   */
  readonly connectionSecret?: ConnectionSecretSpec;
  /**
   * The IP families of the cluster's Services. Kubernetes does not allow the primary family of a Service with a cluster
   * IP to change. To change the primary family, delete the Service `NAME-client`; the operator re-creates the Service.
   * @assumed the default IP family of the Kubernetes cluster
   * @maxItems 2
   */
  readonly ipFamilies?: readonly ('IPv4' | 'IPv6')[];
  /**
   * Whether the cluster's Services are single-stack or dual-stack.
   * @assumed SingleStack, or RequireDualStack if `ipFamilies` lists both families
   */
  readonly ipFamilyPolicy?: 'SingleStack' | 'PreferDualStack' | 'RequireDualStack';
  /** Scheduled maintenance. */
  readonly maintenance?: MaintenanceSpec;
  /** Takes a final backup before the cluster is deleted. Deletion waits up to 15 minutes for the backup. */
  readonly backupBeforeDelete?: LastBackupSpec;
  /**
   * What happens if a backup schedule finds that a restore with `takeOver` has replaced this cluster. `Report` sets the
   * condition Superseded. `Stop` also stops all members, and keeps their volumes.
   * @assumed Report
   */
  readonly onSuperseded?: 'Report' | 'Stop';
  /**
   * Takes over a running etcd cluster without downtime. This field can be set only when the EtcdCluster is created.
   * Remove it after the migration has completed.
   */
  readonly migration?: MigrationSpec;
  /** Requests a recovery from quorum loss. The operator never starts such a recovery automatically. */
  readonly recovery?: RecoverySpec;
  /**
   * If true, the operator applies no changes of the spec. It still reports the status, and keeps certificates,
   * passwords and connection Secrets valid. The agents still repair members.
   * @default false
   */
  readonly pause?: boolean;
}

/** Settings for the final backup of a cluster. */
export interface LastBackupSpec {
  /**
   * The name of an EtcdBackup in the same namespace. The final backup uses the backup store and the settings of that
   * EtcdBackup.
   */
  readonly backupName: SubdomainName;
}

/** Settings for the agent, the sidecar that manages etcd in each member Pod. */
export interface AgentSpec {
  /**
   * The compute resources of the agent containers. If the agent does not run as a native sidecar, these resources also
   * apply to the init container that prepares the Pod. The values that you set replace the defaults completely, and are
   * not merged with the defaults.
   * @assumed requests of 20m and 96Mi, a memory limit of 192Mi, and a CPU limit of 500m if etcd has a CPU limit
   */
  readonly resources?: ResourceRequirements;
}

/** Scheduled maintenance. */
export interface MaintenanceSpec {
  /** Defragmentation, which returns the space freed by compaction to the file system. */
  readonly defrag?: DefragSpec;
}

/**
 * Scheduled defragmentation. Followers are defragmented first. The leader is last, after it has transferred leadership.
 */
export interface DefragSpec {
  /**
   * When to defragment: a five-field cron expression in UTC, or a macro such as `@weekly`. If more than ten clusters
   * share a schedule, each is delayed by up to 29 minutes.
   * @assumed members are defragmented only when etcd runs out of space
   */
  readonly schedule?: CronLine;
  /**
   * The fraction of a database that must be unused before it is defragmented. A member does not serve requests during
   * defragmentation.
   * @default 0.3
   * @minimum 0.01
   * @maximum 0.99
   */
  readonly freeRatio?: number;
}

/** A manual request to recover from quorum loss. It accepts the loss of writes that only the lost members had. */
export interface RecoverySpec {
  /**
   * To start a recovery, set this field to `status.generation` plus 1; any other value has no effect. The value cannot
   * be decreased.
   * @format int32
   * @minimum 2
   */
  readonly generation: number;
  /**
   * The number of the recovery attempt. Each attempt runs at most once, so increase this number to retry a recovery
   * that failed or was canceled. `status.quorumLoss.nextRecovery` shows the values to use.
   * @format int32
   * @minimum 1
   * @assumed 1
   */
  readonly attempt?: number;
  /**
   * The source of the recovered data: a surviving member (`Survivor`), a backup (`Backup`), or a point in time of a
   * continuous backup (`PointInTime`). `Snapshot` is an alias for `Backup`.
   */
  readonly from: 'Survivor' | 'Backup' | 'PointInTime' | 'Snapshot';
  /**
   * The surviving member to recover from, such as `demo-2`. Used only with `from: Survivor`.
   * @assumed the member with the newest raft log
   * @maxLength 63
   */
  readonly survivor?: string;
  /**
   * The name of the EtcdBackup to recover from. Not used with `from: Survivor`.
   * @assumed a scheduled EtcdBackup of this cluster
   */
  readonly backupName?: SubdomainName;
  /**
   * The time or revision to recover to. With a revision, and with continuous backup, exactly this point is restored.
   * Otherwise, a time selects the newest backup at or before that time. Not used with `from: Survivor`.
   */
  readonly pointInTime?: PointInTime;
  /**
   * The ID of the backup history to recover from, as `kubectl etcd backups` lists it. Needed only if several histories
   * in the backup store match.
   */
  readonly history?: HistoryID;
}
