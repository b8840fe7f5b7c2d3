/** The EtcdBackup kind of etcd.etcd.io/v1alpha1. See etcd-cluster.ts for how these types are used. */

import type { BackupCatalog, StoredPoint, Takeover } from './backup-catalog.ts';
import type { BackupEncryption, BackupStore } from './backup-store.ts';
import type { ClusterName } from './etcd-cluster.ts';
import type { JobPodTemplate } from './job-pod-template.ts';
import type { Condition, ObjectMeta, Quantity, ResourceRequirements, SubdomainName } from './kubernetes.ts';
import type { BackupTimeSpan, CronLine } from './times.ts';

/**
 * A one-time or scheduled backup of an EtcdCluster in the same namespace.
 * @kind etcdbackups etcdbackup
 * @column Phase string .status.phase
 * @column Cluster string .spec.clusterName
 * @column Storage string .spec.storageType
 * @column Size integer .status.backupSize
 * @column Last-Success date .status.lastSuccessfulTime
 * @column Recovery-Point date .status.recoveryPoint
 * @column Age date .metadata.creationTimestamp
 * @wideColumn Revision integer .status.etcdRevision
 * @wideColumn Path string .status.storagePath
 */
export interface EtcdBackup {
  readonly apiVersion: 'etcd.etcd.io/v1alpha1';
  readonly kind: 'EtcdBackup';
  readonly metadata: ObjectMeta;
  /** The cluster to back up, the schedule, and the storage location. */
  readonly spec: EtcdBackupSpec;
  /** The observed state of the backup. */
  readonly status?: EtcdBackupStatus;
}

/** The cluster to back up, the schedule, and the storage location. */
export interface EtcdBackupSpec extends BackupStore {
  /** The name of the EtcdCluster to back up. */
  readonly clusterName: ClusterName;
  /**
   * Accepted for compatibility. If set, the value must be the namespace of this EtcdBackup, because cross-namespace
   * references are not supported.
   * @maxLength 63
   */
  readonly clusterNamespace?: string;
  /**
   * When to take backups: a five-field cron expression, a macro such as `@daily`, or an interval such as `@every 6h`.
   * If not set, one backup is taken immediately. If more than ten EtcdBackups share a schedule, each is delayed by up
   * to 29 minutes.
   */
  readonly schedule?: CronLine;
  /**
   * The time zone of the schedule, such as `Europe/Berlin`. Defaults to UTC.
   * @maxLength 64
   */
  readonly timeZone?: string;
  /**
   * If true, no further scheduled backups are taken.
   * @default false
   */
  readonly suspend?: boolean;
  /** Periodically restores the newest backup as a test, and compares its keys. Requires `schedule`. */
  readonly drill?: RestoreDrill;
  /**
   * Which scheduled backups to keep. If not set, all backups are kept. If several limits are set, a backup must meet
   * all of them to be kept. Requires `schedule`.
   */
  readonly retentionPolicy?: BackupRetentionPolicy;
  /**
   * Enables continuous backup for point-in-time recovery (PITR). Every change between scheduled backups is also stored,
   * so you can restore any revision or time since the oldest retained backup. Changes to users and roles are not
   * stored: a restored cluster has the users and roles of the last snapshot before the restored point. Requires
   * `schedule`.
   */
  readonly continuous?: ContinuousBackup;
  /**
   * Compresses the snapshot with zstd.
   * @default false
   */
  readonly compression?: boolean;
  /**
   * The maximum number of bytes per second for uploading the backup and for reading it back for verification, such as
   * `20Mi`. Must be at least `1Mi`. If not set, there is no limit.
   */
  readonly rateLimit?: Quantity;
  /** Encrypts the snapshot before it is uploaded. */
  readonly encryption?: BackupEncryption;
  /**
   * Also stores the cluster's CA with its private key, the passwords, and the other Secrets that `spec.security` of the
   * cluster names, so that clients keep their credentials after a restore at another site. Requires `encryption`.
   * @assumed false
   */
  readonly includeSecrets?: boolean;
  /**
   * The ServiceAccount of the backup Pod, for example a ServiceAccount with cloud permissions for the backup store. The
   * operator grants this ServiceAccount permission to report the backup's status. If not set, the operator creates a
   * ServiceAccount.
   */
  readonly serviceAccountName?: SubdomainName;
  /**
   * Settings for the Pods of this backup, applied on top of the cluster's `jobPodTemplate`. Restores of this backup
   * inherit these settings.
   */
  readonly podTemplate?: JobPodTemplate;
  /**
   * The compute resources of each container in the backup Pods. The values that you set replace the defaults
   * completely, and are not merged with the defaults.
   * @assumed built-in defaults for each container, with a CPU limit if etcd has one
   */
  readonly resources?: ResourceRequirements;
  /**
   * How long to keep the EtcdBackup object after the backup completes, such as `72h`. With a schedule, this time
   * applies to the EtcdBackup object that each scheduled run creates. The stored backup is not deleted.
   */
  readonly ttl?: BackupTimeSpan;
}

/**
 * Settings for continuous backup. A dedicated Pod watches the cluster and stores its changes. With `Local` storage, the
 * volume must allow several Pods to write at the same time.
 */
export interface ContinuousBackup {
  /**
   * The maximum time that a change may wait before continuous backup stores it, such as `10s`. A restore can lose the
   * changes of this last period. Values below one second are treated as one second.
   * @default "10s"
   */
  readonly maxLag?: BackupTimeSpan;
}

/**
 * Settings for restore tests. A test restores the newest backup into a separate etcd that has no clients, and verifies
 * that this etcd serves the keys that the cluster had.
 */
export interface RestoreDrill {
  /**
   * When to run the restore test: a five-field cron expression or a macro such as `@weekly`, in the time zone of the
   * backup schedule.
   */
  readonly schedule: CronLine;
}

/** Which scheduled backups to keep. The newest completed backup is always kept. */
export interface BackupRetentionPolicy {
  /**
   * The maximum number of backups to keep.
   * @format int32
   * @minimum 1
   * @maximum 10000
   */
  readonly maxBackups?: number;
  /** The maximum age of a backup, such as `30d`. Must be longer than zero. */
  readonly maxAge?: BackupTimeSpan;
  /**
   * The maximum age of the changes that continuous backup has stored, such as `7d`. Older backups stay restorable
   * without their changes. If not set, all changes since the oldest backup are kept.
   */
  readonly changesMaxAge?: BackupTimeSpan;
  /**
   * Keeps one backup (the last) per hour, day, week or month, for as many recent periods as you specify. All other
   * backups are deleted. At least one count must be set.
   */
  readonly keep?: KeptBackups;
}

/** The number of calendar periods, in UTC, whose last backup is kept. */
export interface KeptBackups {
  /**
   * The number of hourly backups to keep.
   * @format int32
   * @minimum 1
   * @maximum 1000
   */
  readonly hourly?: number;
  /**
   * The number of daily backups to keep.
   * @format int32
   * @minimum 1
   * @maximum 1000
   */
  readonly daily?: number;
  /**
   * The number of weekly backups to keep. A week starts on Monday.
   * @format int32
   * @minimum 1
   * @maximum 1000
   */
  readonly weekly?: number;
  /**
   * The number of monthly backups to keep.
   * @format int32
   * @minimum 1
   * @maximum 1000
   */
  readonly monthly?: number;
}

/** The phase of a backup. */
export type BackupPhase = 'Pending' | 'Running' | 'Completed' | 'Failed';

/** The observed state of a backup. */
export interface EtcdBackupStatus {
  /** The phase of the backup. */
  readonly phase?: BackupPhase;
  /**
   * The conditions of the backup.
   * @listMapKey type
   */
  readonly conditions?: readonly Condition[];
  /**
   * The size of the stored backup, in bytes.
   * @format int64
   */
  readonly backupSize?: number;
  /**
   * The size of the snapshot before compression and encryption, in bytes.
   * @format int64
   */
  readonly snapshotSize?: number;
  /**
   * The number of bytes processed so far.
   * @format int64
   */
  readonly progressBytes?: number;
  /** The SHA-256 of the stored backup, in hexadecimal. */
  readonly sha256?: string;
  /** The location of the stored backup. */
  readonly storagePath?: string;
  /**
   * The newest three backups that earlier EtcdBackups of this name have stored, newest first. If this field is set, a
   * restore of this EtcdBackup needs `spec.newest`.
   */
  readonly earlierBackups?: readonly EarlierBackup[];
  /** The version of the etcd member that the snapshot was taken from. */
  readonly etcdVersion?: string;
  /**
   * The etcd revision of the snapshot.
   * @format int64
   */
  readonly etcdRevision?: number;
  /** The ID of the member that the snapshot was taken from, in hexadecimal. */
  readonly memberID?: string;
  /**
   * When the backup started.
   * @dateTime
   */
  readonly startTime?: string;
  /**
   * When the backup was stored and verified.
   * @dateTime
   */
  readonly completionTime?: string;
  /**
   * When a backup of this schedule last completed.
   * @dateTime
   */
  readonly lastSuccessfulTime?: string;
  /**
   * When a backup of this schedule last passed a restore test.
   * @dateTime
   */
  readonly lastVerifiedTime?: string;
  /**
   * The `metadata.generation` that this status describes.
   * @format int64
   */
  readonly observedGeneration?: number;
  /** The progress of continuous backup. Set only for a schedule with `continuous`. */
  readonly archive?: ArchiveStatus;
  /**
   * The latest time to which this schedule can restore the cluster.
   * @dateTime
   */
  readonly recoveryPoint?: string;
  /** The backups in the backup store. `kubectl etcd backups` shows them as a table. */
  readonly catalog?: BackupCatalog;
  /**
   * The result of storing the cluster's spec and Secrets with the backups.
   * @mapAtomic
   */
  readonly storedSpec?: StoredSpecStatus;
  /** The takeover mark that a Pod of this schedule has found in the backup store. */
  readonly takeover?: Takeover;
}

/** A backup that an earlier EtcdBackup of the same name has stored. */
export interface EarlierBackup extends StoredPoint {
  /** The location of the stored backup. */
  readonly storagePath: string;
}

/** The result of storing the cluster's spec and Secrets with the backups. */
export interface StoredSpecStatus {
  /** The names of the Secrets that are stored. */
  readonly secrets?: readonly string[];
  /** Why the current spec or Secrets could not be stored. */
  readonly error?: string;
}

/** The progress of continuous backup, which stores the changes made since the newest backup. */
export interface ArchiveStatus {
  /** The ID of the backup history (see `catalog.histories`) that continuous backup writes changes to. */
  readonly history?: string;
  /**
   * When the continuous backup Pod wrote this status. If the Pod stops reporting, the operator sets the `Archiving`
   * condition to False.
   * @dateTime
   */
  readonly reportTime?: string;
  /**
   * The time up to which continuous backup has stored every change.
   * @dateTime
   */
  readonly confirmedTime?: string;
  /**
   * The newest revision that can be restored.
   * @format int64
   */
  readonly newestRevision?: number;
  /**
   * When the newest stored change was made.
   * @dateTime
   */
  readonly newestTime?: string;
  /**
   * The number of objects in the backup store that hold the changes from continuous backup.
   * @format int64
   */
  readonly segments?: number;
  /**
   * How many seconds of recent changes were not yet stored when this status was written.
   * @format int64
   */
  readonly lagSeconds?: number;
}
