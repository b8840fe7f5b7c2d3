/** The EtcdRestore kind of etcd.etcd.io/v1alpha1. See etcd-cluster.ts for how these types are used. */

import type { ReplacedCluster } from './backup-catalog.ts';
import type { BackupEncryption, BackupStore } from './backup-store.ts';
import type { ClusterName, EtcdClusterSpec } from './etcd-cluster.ts';
import type { JobPodTemplate } from './job-pod-template.ts';
import type {
  Condition,
  ObjectMeta,
  PassThrough,
  ResourceRequirements,
  SubdomainName,
} from './kubernetes.ts';
import type { BackupTimeSpan, CronLine, HistoryID, PointInTime } from './times.ts';

/**
 * Restores a backup into a cluster, which increases the cluster's `status.generation`. An EtcdRestore is immutable and
 * runs at most once, unless it is a scheduled dry run. To repeat a restore, create another EtcdRestore with a new name.
 * @kind etcdrestores etcdrestore
 * @column Phase string .status.phase
 * @column Backup string .spec.backupName
 * @column Cluster string .spec.clusterName
 * @column Type string .spec.restoreType
 * @column Age date .metadata.creationTimestamp
 * @wideColumn Revision integer .status.restoredRevision
 */
export interface EtcdRestore {
  readonly apiVersion: 'etcd.etcd.io/v1alpha1';
  readonly kind: 'EtcdRestore';
  readonly metadata: ObjectMeta;
  /** The data to restore and the target cluster. */
  readonly spec: EtcdRestoreSpec;
  /** The observed state of the restore. */
  readonly status?: EtcdRestoreStatus;
}

/** The data to restore and the target cluster. */
export interface EtcdRestoreSpec {
  /** The name of the EtcdBackup to restore. Set exactly one of `backupName`, `source`, `upload` and `survivor`. */
  readonly backupName?: SubdomainName;
  /**
   * Accepted for compatibility. If set, the value must be the namespace of this EtcdRestore, because cross-namespace
   * references are not supported.
   * @maxLength 63
   */
  readonly backupNamespace?: string;
  /** The storage location of the backup to restore. Use this field for a backup that has no EtcdBackup object, and for the snapshot file of another tool. */
  readonly source?: RestoreSource;
  /** A snapshot file that `kubectl etcd restore --from-file` uploads to the restore Pod. */
  readonly upload?: RestoreUpload;
  /**
   * Restores the data of a member that survived a quorum loss, instead of a backup. Set it to `Newest` or to the name
   * of a member, such as `demo-2`. Requires `restoreType: Replace`.
   * @pattern ^(Newest|[a-z][-a-z0-9]*-[0-9])$
   * @maxLength 63
   */
  readonly survivor?: string;
  /** The name of the EtcdCluster to create, or whose data to replace. */
  readonly clusterName: ClusterName;
  /**
   * Replaces the data only if `status.clusterID` of the EtcdCluster has this value. Every restore changes the cluster
   * ID, so set this field in manifests that you keep in Git. Requires `restoreType: Replace` or `Keys`.
   * @pattern ^[0-9a-fA-F]{1,16}$
   * @maxLength 16
   */
  readonly clusterID?: string;
  /**
   * If true, the restore runs only if the cluster has lost quorum, and otherwise fails without changing anything. A
   * restore from a surviving member (`survivor`) always behaves this way. Requires `restoreType: Replace`.
   * @assumed false
   */
  readonly requireQuorumLoss?: boolean;
  /**
   * `New` creates a cluster from the backup. `Replace` replaces the data of an existing cluster. `Keys` restores
   * the keys with one prefix while the cluster serves.
   * @default "New"
   */
  readonly restoreType?: 'Replace' | 'New' | 'Keys';
  /** The keys that `restoreType: Keys` restores. */
  readonly keys?: RestoreKeys;
  /**
   * The spec of the cluster that `restoreType: New` creates.
   * @assumed the spec that is stored with the backup, or else the default of every field
   */
  readonly clusterTemplate?: EtcdClusterSpec;
  /**
   * Changes to the spec that is stored with the backup, such as `{storage: {storageClassName: fast}}`. Maps are merged,
   * and other values are replaced. `{$patch: delete}` empties a map. `null` removes a field, but `kubectl apply` drops it.
   * Cannot be combined with `clusterTemplate`.
   */
  readonly clusterOverrides?: PassThrough;
  /**
   * Creates the Secrets that `includeSecrets` of the EtcdBackup has stored, so that clients keep their certificates and
   * passwords. Existing Secrets are not changed, and the restore waits while one has other values. Requires `restoreType: New`.
   * @assumed false
   */
  readonly restoreSecrets?: boolean;
  /**
   * Declares that the restored cluster replaces the cluster that was backed up. Once the data is verified, the restore
   * writes a takeover mark to the backup store, and the old cluster then reports the condition `Superseded`. Requires
   * write access to the backup store. A dry run writes no mark, and a rehearsal checks that access.
   * @assumed false
   */
  readonly takeOver?: boolean;
  /**
   * The time or revision to restore, when you restore from a scheduled EtcdBackup or from a `source` directory. With
   * a revision, and with continuous backup, exactly this point is restored, or the restore fails. Without continuous
   * backup, a time selects the newest backup at or before that time. Not allowed if `backupName` refers to a one-time
   * backup.
   */
  readonly pointInTime?: PointInTime;
  /**
   * The ID of the backup history to restore, as `kubectl etcd backups` lists it. Needed only if several histories
   * match, for example after a cluster was re-created with the same name.
   */
  readonly history?: HistoryID;
  /**
   * If EtcdBackups with the name in `backupName` have stored several backups, restores the newest one. Without this
   * field, such a restore fails and lists the backups. Set it if a pipeline re-creates a one-time EtcdBackup.
   * @assumed false
   */
  readonly newest?: boolean;
  /**
   * The ServiceAccount of the restore Pod, for example a ServiceAccount with cloud permissions for the backup store.
   * @assumed the ServiceAccount of the EtcdBackup in `backupName`, or one that the operator creates
   */
  readonly serviceAccountName?: SubdomainName;
  /**
   * Settings for the restore Pod, applied on top of the cluster's `jobPodTemplate` and the `podTemplate` of the
   * EtcdBackup in `backupName`.
   */
  readonly podTemplate?: JobPodTemplate;
  /**
   * Increases the revision of the restored data and marks all earlier revisions as compacted, so that clients never see
   * the revision decrease.
   * @default true
   */
  readonly bumpRevision?: boolean;
  /**
   * If true, the restore only prepares the data and runs all checks. With `restoreType: Replace`, it reports which
   * writes would be lost. With `restoreType: New`, it is a rehearsal: it creates no cluster, and sets `status.rehearsal`.
   * With `restoreType: Keys`, it only compares the keys, and sets `status.keys`.
   * @default false
   */
  readonly dryRun?: boolean;
  /** Repeats a rehearsal: a five-field cron expression in UTC, or a macro such as `@daily`. The first run starts immediately. */
  readonly schedule?: CronLine;
  /**
   * A rehearsal fails if the newest restorable write is older than this, such as `5m`. If no client writes, only a
   * scheduled backup resets the age.
   * @assumed 25h with `schedule`, and otherwise no limit
   */
  readonly maxDataAge?: BackupTimeSpan;
  /**
   * Allows a snapshot file without an integrity hash, such as a copy of `member/snap/db`. Damage to such a file can go
   * unnoticed. The backups of an EtcdBackup are always verified, regardless of this field.
   * @default false
   */
  readonly skipHashCheck?: boolean;
  /**
   * The compute resources of each container in the restore Pod. The values that you set replace the defaults
   * completely, and are not merged with the defaults.
   * @assumed built-in defaults for each container, with a CPU limit if etcd has one
   */
  readonly resources?: ResourceRequirements;
  /**
   * Not supported, because the agent chooses the data directory. The field exists only so that older manifests that set
   * `dataDir` are rejected.
   * @maxLength 1024
   */
  readonly dataDir?: string;
  /**
   * Not supported, because the agent chooses the WAL directory. The field exists only so that older manifests that set
   * `walDir` are rejected.
   * @maxLength 1024
   */
  readonly walDir?: string;
}

/** The keys to restore into a cluster that keeps serving. By default, only missing keys are re-created. */
export interface RestoreKeys {
  /**
   * The prefix of the keys.
   * @minLength 1
   * @maxLength 1024
   */
  readonly prefix: string;
  /**
   * Also overwrites the keys whose values differ from the backup. The cluster is backed up first.
   * @assumed false
   */
  readonly overwrite?: boolean;
  /**
   * Also deletes the keys that the backup does not have. The cluster is backed up first.
   * @assumed false
   */
  readonly delete?: boolean;
  /**
   * Leaves a key alone if a client has written it after this revision of the cluster. `overwrite` and `delete` require
   * this field, so that a repeated restore cannot undo later writes. A dry run reports it as `status.keys.revision`.
   * @format int64
   * @minimum 1
   */
  readonly unchangedSince?: number;
}

/** The keys with one kind of difference. */
export interface KeyDifference {
  /**
   * The number of keys.
   * @format int64
   */
  readonly count: number;
  /** In a dry run, the first few keys, without their values. Bytes that are not printable are escaped. */
  readonly examples: readonly string[];
}

/** The numbers of keys that a restore has left alone, although they differ from the backup. */
export interface SkippedKeys {
  /** Keys with a lease, in the backup or in the cluster. Only their owners can renew them. */
  readonly leased: number;
  /** Keys that a client has written since the comparison. */
  readonly modified: number;
  /** Keys whose write would exceed the request size limit of etcd. */
  readonly tooLarge: number;
}

/** What a restore of keys has found and changed. If the Job was retried, the numbers are those of its last attempt. */
export interface KeysResult {
  /**
   * The revision of the cluster that was compared with the backup.
   * @format int64
   */
  readonly revision: number;
  /** The keys that only the backup has. */
  readonly missing: KeyDifference;
  /** The keys that have another value in the cluster. */
  readonly changed: KeyDifference;
  /** The keys that only the cluster has. */
  readonly new: KeyDifference;
  /** The number of keys that have the same value as in the backup. */
  readonly unchanged: number;
  /** The number of missing keys that were re-created, or that would be in a dry run. */
  readonly created: number;
  /** The number of changed keys that were overwritten, or that would be in a dry run. */
  readonly overwritten: number;
  /** The number of new keys that were deleted, or that would be in a dry run. */
  readonly deleted: number;
  /** The keys that were left alone. */
  readonly skipped: SkippedKeys;
}

/** The storage location of a backup that has no EtcdBackup object. */
export interface RestoreSource extends BackupStore {
  /**
   * The path of the backup, either as shown in `status.storagePath` of its EtcdBackup or relative to the `path` of the
   * backup store. A directory, such as `NAMESPACE/CLUSTER/`, selects the newest backup in that directory. With
   * `pointInTime`, the path must be a directory. The path can also name a file from `etcdctl snapshot save` or a copied
   * database file, either as it is or packed with gzip, zstd or zip.
   * @minLength 1
   * @maxLength 1024
   */
  readonly path: string;
  /** The encryption settings of the backup. Omit this field if the backup is not encrypted. */
  readonly encryption?: BackupEncryption;
}

/** The identity of a file to upload. The restore accepts no other file. */
export interface RestoreUpload {
  /**
   * The SHA-256 of the file, in lowercase hexadecimal.
   * @pattern ^[0-9a-f]{64}$
   * @maxLength 64
   */
  readonly sha256: string;
  /**
   * The size of the file, in bytes.
   * @format int64
   * @minimum 1
   */
  readonly bytes: number;
}

/** The phase of a restore. `Verifying` is unused: the operator never sets it. */
export type RestorePhase =
  | 'Pending'
  | 'Downloading'
  | 'Verifying'
  | 'Restoring'
  | 'Joining'
  | 'Completed'
  | 'Failed';

/** The prepared data of a restore, which the restore Pod serves inside the Kubernetes cluster. */
export interface RestoredData {
  /** The URL at which the restore Pod serves the restored data. */
  readonly url: string;
  /** The SHA-256 of the list of restored data files, in hexadecimal. */
  readonly listSha256: string;
  /**
   * The disk space that the restored files need, in bytes.
   * @format int64
   */
  readonly bytes?: number;
  /** The name of the member whose volume receives the restored data. If not set, the first member receives the data. */
  readonly member?: string;
  /** The UID of the Pod that serves the restored data. */
  readonly podUID?: string;
  /** The cluster ID of the restored data, in hexadecimal. */
  readonly clusterID?: string;
  /** The ID of the backup history that the data was restored from. */
  readonly history?: string;
  /** The clusters that a restore with `takeOver` has replaced, directly or through others. */
  readonly replaces?: readonly ReplacedCluster[];
  /**
   * The revision of the backup or surviving member that the data was restored from.
   * @format int64
   */
  readonly revision?: number;
  /**
   * The first revision that clients see after the restore.
   * @format int64
   */
  readonly startRevision?: number;
  /** The selection that the restored data was built from. */
  readonly selection?: RestoreSelection;
}

/** What a restore has selected in the backup store. */
export interface RestoreSelection {
  /** The ID of the backup history. Not set for the snapshot of another tool. */
  readonly history?: string;
  /** The name of the snapshot, relative to the `path` of the backup store. */
  readonly snapshot?: string;
  /**
   * The revision to restore.
   * @format int64
   */
  readonly revision: number;
}

/** The last report of the Job that prepares the data. */
export interface RestoreJobReport {
  /** What the restore Job is doing, or the code of its error. */
  readonly reason: string;
  /** A human-readable explanation of `reason`. */
  readonly message: string;
  /** Whether the last attempt of the restore Job failed. */
  readonly isError?: boolean;
  /** Whether the error is permanent, so that a retry cannot succeed. */
  readonly isPermanent?: boolean;
}

/** What a restore into a new cluster has read from the backup store before it creates the cluster. */
export interface InspectedBackup {
  /** The spec of the cluster at the restored point, with the etcd version that ran then. */
  readonly clusterSpec?: PassThrough;
  /** The Secrets that are stored with the backup, still encrypted with the backup key. Set only with `restoreSecrets`. */
  readonly encryptedSecrets?: string;
  /**
   * The age of the newest restorable write when the backup store was read, in seconds.
   * @format int64
   */
  readonly dataAgeSeconds?: number;
  /** What is missing in the backup store, or was passed over. */
  readonly message?: string;
}

/** The measurements of a rehearsal. */
export interface RehearsalResult {
  /**
   * When the data was restored and verified.
   * @dateTime
   */
  readonly time: string;
  /**
   * The revision that was restored.
   * @format int64
   */
  readonly revision: number;
  /**
   * The recovery point: the age of the newest restorable write when the rehearsal read the backup store, in seconds.
   * Not set for the snapshot of another tool.
   * @format int64
   */
  readonly dataAgeSeconds?: number;
  /**
   * The recovery time: the seconds from the start of the rehearsal until the data was verified. A real restore also has
   * to start the first member.
   * @format int64
   */
  readonly durationSeconds: number;
}

/** The observed state of a restore. */
export interface EtcdRestoreStatus {
  /** The phase of the restore. `Verifying` is unused: the operator never sets it. */
  readonly phase?: RestorePhase;
  /**
   * The detailed state of a running restore. If you delete the EtcdRestore before the state is `Joining`, the restore
   * is rolled back.
   */
  readonly state?: 'Fencing' | 'Preparing' | 'BackingUp' | 'Blocked' | 'Seeding' | 'Joining' | 'RollingBack';
  /** During a restore from a surviving member, the IP address of that member's Pod. The Job copies the data from there. */
  readonly survivorAddress?: string;
  /**
   * The cluster ID that this restore produced, in hexadecimal. The ID is set when the restore is committed and can no
   * longer be rolled back.
   */
  readonly clusterID?: string;
  /** What the first Pod of the restore Job selected. Every retry restores the same data. */
  readonly selection?: RestoreSelection;
  /** What a restore into a new cluster has read from the backup store before it creates the cluster. */
  readonly backup?: InspectedBackup;
  /** The measurements of a rehearsal. With `schedule`, they are from the last run that restored the data. */
  readonly rehearsal?: RehearsalResult;
  /** The result of `restoreType: Keys`. */
  readonly keys?: KeysResult;
  /** The last report of the restore Job. */
  readonly job?: RestoreJobReport;
  /**
   * The conditions of the restore.
   * @listMapKey type
   */
  readonly conditions?: readonly Condition[];
  /**
   * The restored data that the restore Job prepared, and the URL from which the cluster's first member downloads that
   * data.
   */
  readonly data?: RestoredData;
  /** The name of the cluster that was restored. */
  readonly restoredCluster?: string;
  /**
   * The revision that was restored. Clients see a higher revision unless `bumpRevision` is false.
   * @format int64
   */
  readonly restoredRevision?: number;
  /**
   * The size of the restored data, in bytes.
   * @format int64
   */
  readonly restoredSize?: number;
  /**
   * When the restore started.
   * @dateTime
   */
  readonly startTime?: string;
  /**
   * When the restore completed.
   * @dateTime
   */
  readonly completionTime?: string;
  /**
   * The `metadata.generation` that this status describes.
   * @format int64
   */
  readonly observedGeneration?: number;
}
