/** Kind EtcdBackup of etcd.etcd.io/v1alpha1; see etcd-cluster.ts for how these types are used. */

import type { BackupCatalog } from './backup-catalog.ts';
import type { BackupEncryption, BackupStore } from './backup-store.ts';
import type { ClusterName } from './etcd-cluster.ts';
import type { JobPodTemplate } from './job-pod-template.ts';
import type { Condition, ObjectMeta, Quantity, ResourceRequirements, SubdomainName } from './kubernetes.ts';
import type { BackupTimeSpan, CronLine } from './times.ts';

/**
 * A backup of an EtcdCluster in the same namespace: one now, or one at each time of a schedule.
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
  /** What is backed up, when, and where it is stored. */
  readonly spec: EtcdBackupSpec;
  /** How it went. */
  readonly status?: EtcdBackupStatus;
}

/** What is backed up, when, and where it is stored. */
export interface EtcdBackupSpec extends BackupStore {
  /** Name of the EtcdCluster. */
  readonly clusterName: ClusterName;
  /**
   * Accepted for compatibility; must be the namespace of this object, since references never leave it.
   * @maxLength 63
   */
  readonly clusterNamespace?: string;
  /**
   * When backups are taken: a cron line of five fields, a word such as `@daily`, or an interval such as `@every 6h`.
   * Without a schedule, one backup is taken at once.
   */
  readonly schedule?: CronLine;
  /**
   * Time zone of the schedule, such as `Europe/Berlin`; UTC when absent.
   * @maxLength 64
   */
  readonly timeZone?: string;
  /**
   * Makes no further scheduled backups until false again.
   * @default false
   */
  readonly suspend?: boolean;
  /** Restores the newest backup of a schedule now and then, to see that it can be done. */
  readonly drill?: RestoreDrill;
  /** Which backups of a schedule are kept; all of them when absent. */
  readonly retentionPolicy?: BackupRetentionPolicy;
  /**
   * Stores every change between the backups of a schedule, too, so that a restore can go to any revision or time since
   * the oldest backup that is kept. Users and roles are no changes: a restore has those of the backup before.
   */
  readonly continuous?: ContinuousBackup;
  /**
   * Compresses the snapshot with zstd.
   * @default false
   */
  readonly compression?: boolean;
  /**
   * How many bytes a second go to the store at most, and come back to be checked, such as `20Mi`; at least `1Mi`. As
   * many as it takes when absent.
   */
  readonly rateLimit?: Quantity;
  /** Encrypts the snapshot before it leaves the cluster. */
  readonly encryption?: BackupEncryption;
  /**
   * ServiceAccount of the backup's Pod, such as one that a cloud gives access to the store; one of its own when
   * absent. It is allowed to report how the backup goes.
   */
  readonly serviceAccountName?: SubdomainName;
  /** Settings for the Pods of this backup, on top of `jobPodTemplate` of the cluster. Its restores inherit them. */
  readonly podTemplate?: JobPodTemplate;
  /**
   * Compute resources of each container of the backup's Pods, just as they are given.
   * @assumed what each of them needs, and a limit of the CPU where the cluster has one for etcd
   */
  readonly resources?: ResourceRequirements;
  /**
   * Deletes the object of a backup this long after it completed, such as `72h`; of a schedule, the objects of
   * its runs. The stored backup stays.
   */
  readonly ttl?: BackupTimeSpan;
}

/**
 * How changes are stored between backups. A Pod of its own follows the cluster; a volume for `Local` has to let several
 * Pods write at once.
 */
export interface ContinuousBackup {
  /**
   * How much of the latest past may be missing after a restore, such as `10s`; less than a second counts as one.
   * @default "10s"
   */
  readonly maxLag?: BackupTimeSpan;
}

/** When backups are proven: an etcd that nobody uses gets the newest one, and has to serve the keys that the cluster had. */
export interface RestoreDrill {
  /** A cron line of five fields, or a word such as `@weekly`, in the time zone of the schedule. */
  readonly schedule: CronLine;
}

/** Which backups of a schedule are kept; the newest completed one always is. */
export interface BackupRetentionPolicy {
  /**
   * At most this many.
   * @format int32
   * @minimum 1
   * @maximum 10000
   */
  readonly maxBackups?: number;
  /** At most this old, such as `30d`. */
  readonly maxAge?: BackupTimeSpan;
  /** Thins out: of the newest hours, days, weeks and months the last backup of each is kept, and no other. */
  readonly keep?: KeptBackups;
}

/** How many periods have their last backup kept, by the calendar in UTC. */
export interface KeptBackups {
  /**
   * Hours.
   * @format int32
   * @minimum 1
   * @maximum 1000
   */
  readonly hourly?: number;
  /**
   * Days.
   * @format int32
   * @minimum 1
   * @maximum 1000
   */
  readonly daily?: number;
  /**
   * Weeks, from Monday.
   * @format int32
   * @minimum 1
   * @maximum 1000
   */
  readonly weekly?: number;
  /**
   * Months.
   * @format int32
   * @minimum 1
   * @maximum 1000
   */
  readonly monthly?: number;
}

/** Where a backup stands. */
export type BackupPhase = 'Pending' | 'Running' | 'Completed' | 'Failed';

/** How a backup went. */
export interface EtcdBackupStatus {
  /** Where the backup stands. */
  readonly phase?: BackupPhase;
  /**
   * What holds and what does not.
   * @listMapKey type
   */
  readonly conditions?: readonly Condition[];
  /**
   * Bytes stored.
   * @format int64
   */
  readonly backupSize?: number;
  /**
   * Bytes of the snapshot before compression and encryption.
   * @format int64
   */
  readonly snapshotSize?: number;
  /**
   * Bytes done so far.
   * @format int64
   */
  readonly progressBytes?: number;
  /** SHA-256 of what is stored, in hexadecimal. */
  readonly sha256?: string;
  /** Where it is stored. */
  readonly storagePath?: string;
  /** Version of the etcd it was taken from. */
  readonly etcdVersion?: string;
  /**
   * Revision it holds.
   * @format int64
   */
  readonly etcdRevision?: number;
  /** Member it was taken from, in hexadecimal. */
  readonly memberID?: string;
  /**
   * When it began.
   * @dateTime
   */
  readonly startTime?: string;
  /**
   * When it was stored and verified.
   * @dateTime
   */
  readonly completionTime?: string;
  /**
   * When a backup of this schedule last completed.
   * @dateTime
   */
  readonly lastSuccessfulTime?: string;
  /**
   * When a backup of this schedule was last restored to see that it can be done.
   * @dateTime
   */
  readonly lastVerifiedTime?: string;
  /**
   * The generation of the object this status is about.
   * @format int64
   */
  readonly observedGeneration?: number;
  /** Up to where a restore can go, for a schedule with `continuous`. */
  readonly archive?: ArchiveStatus;
  /**
   * The latest time to which this schedule can restore the cluster.
   * @dateTime
   */
  readonly recoveryPoint?: string;
  /** What the store holds. `kubectl etcd backups` shows it as a table. */
  readonly catalog?: BackupCatalog;
}

/** Changes that are stored since the newest backup. */
export interface ArchiveStatus {
  /** The history that the archive writes to. */
  readonly history?: string;
  /**
   * When the archive wrote this status. If it stops reporting, the operator sets `Archiving` to False.
   * @dateTime
   */
  readonly reportTime?: string;
  /**
   * Every change up to this time is stored.
   * @dateTime
   */
  readonly confirmedTime?: string;
  /**
   * The newest revision that a restore can go to.
   * @format int64
   */
  readonly newestRevision?: number;
  /**
   * When the last change that is stored was made.
   * @dateTime
   */
  readonly newestTime?: string;
  /**
   * How many objects in the store hold changes.
   * @format int64
   */
  readonly segments?: number;
  /**
   * How much of the latest past was not stored yet when this was written.
   * @format int64
   */
  readonly lagSeconds?: number;
}
