/** Kind EtcdRestore of etcd.etcd.io/v1alpha1; see etcd-cluster.ts for how these types are used. */

import type { BackupEncryption, BackupStore } from './backup-store.ts';
import type { ClusterName, EtcdClusterSpec } from './etcd-cluster.ts';
import type { JobPodTemplate } from './job-pod-template.ts';
import type { Condition, ObjectMeta, ResourceRequirements, SubdomainName } from './kubernetes.ts';
import type { HistoryID, PointInTime } from './times.ts';

/**
 * Brings the data of a backup into a cluster, as a new generation. It cannot be changed, and it runs at most once:
 * to repeat it, create another one under a new name.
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
  /** Which backup goes where. */
  readonly spec: EtcdRestoreSpec;
  /** How it went. */
  readonly status?: EtcdRestoreStatus;
}

/** Which backup goes where. */
export interface EtcdRestoreSpec {
  /** Name of the EtcdBackup; or use `source`. */
  readonly backupName?: SubdomainName;
  /**
   * Accepted for compatibility; must be the namespace of this object, since references never leave it.
   * @maxLength 63
   */
  readonly backupNamespace?: string;
  /** A backup that has no object, by where it is stored. */
  readonly source?: RestoreSource;
  /**
   * Takes the data of a member that is left after the quorum was lost, in place of a backup: `Newest`, or the name of a
   * member such as `demo-2`. Only with `restoreType: Replace`.
   * @pattern ^(Newest|[a-z][-a-z0-9]*-[0-9])$
   * @maxLength 63
   */
  readonly survivor?: string;
  /** Name of the EtcdCluster that is replaced, or made. */
  readonly clusterName: ClusterName;
  /**
   * Replaces the data only if the cluster has this ID, as `status.clusterID` of the EtcdCluster shows it. Every restore
   * changes the ID, so set this field in manifests that you keep in Git. Only with `restoreType: Replace`.
   * @pattern ^[0-9a-fA-F]{1,16}$
   * @maxLength 16
   */
  readonly clusterID?: string;
  /**
   * Fails without any change if the cluster has a quorum. `survivor` implies this. Only with `restoreType: Replace`.
   * @assumed false
   */
  readonly requireQuorumLoss?: boolean;
  /**
   * `Replace` gives an existing cluster the backup's data; `New` makes a cluster of it.
   * @default "New"
   */
  readonly restoreType?: 'Replace' | 'New';
  /** Spec of the cluster that `New` makes; every field's default when absent. */
  readonly clusterTemplate?: EtcdClusterSpec;
  /** The point to restore: exactly that point with `continuous`, and otherwise the newest backup that is not past it. */
  readonly pointInTime?: PointInTime;
  /** Selects a history if several fit the request, such as after a cluster was re-created under the same name. */
  readonly history?: HistoryID;
  /**
   * The ServiceAccount of the restore's Pod, such as one that a cloud grants access to the store.
   * @assumed that of the EtcdBackup in `backupName`, or one that the operator creates
   */
  readonly serviceAccountName?: SubdomainName;
  /** Settings for the restore's Pod, on top of those of the cluster and of the EtcdBackup in `backupName`. */
  readonly podTemplate?: JobPodTemplate;
  /**
   * Raises the revision and marks the history compacted, so that no client sees time go backwards.
   * @default true
   */
  readonly bumpRevision?: boolean;
  /**
   * Prepares the data, runs all checks, and reports what would be lost. The cluster keeps its data.
   * @default false
   */
  readonly dryRun?: boolean;
  /**
   * Accepts a snapshot without an integrity hash, such as a copied database file.
   * @default false
   */
  readonly skipHashCheck?: boolean;
  /**
   * Compute resources of each container of the restore's Pod, just as they are given.
   * @assumed what each of them needs, and a limit of the CPU where the cluster has one for etcd
   */
  readonly resources?: ResourceRequirements;
  /**
   * Known from older manifests and refused: the agent chooses where data lies.
   * @maxLength 1024
   */
  readonly dataDir?: string;
  /**
   * Known from older manifests and refused: the agent chooses where the log lies.
   * @maxLength 1024
   */
  readonly walDir?: string;
}

/** Where a backup without an object is stored. */
export interface RestoreSource extends BackupStore {
  /**
   * The stored backup: as `status.storagePath` of its EtcdBackup shows it, or relative to the path of the store. A folder,
   * such as `NAMESPACE/CLUSTER/`, selects its newest backup. With `pointInTime`, it must be a folder.
   * @minLength 1
   * @maxLength 1024
   */
  readonly path: string;
  /** How it was encrypted; absent for one that was not. */
  readonly encryption?: BackupEncryption;
}

/** Where a restore stands. */
export type RestorePhase =
  | 'Pending'
  | 'Downloading'
  | 'Verifying'
  | 'Restoring'
  | 'Joining'
  | 'Completed'
  | 'Failed';

/** Finished data of a restore, as it is served within Kubernetes. */
export interface RestoredData {
  /** Where. */
  readonly url: string;
  /** SHA-256 of the list of its files, in hexadecimal. */
  readonly listSha256: string;
  /**
   * What they take on a volume.
   * @format int64
   */
  readonly bytes?: number;
  /** Name of the member whose volume takes it, where that is not just the first one. */
  readonly member?: string;
  /** UID of the Pod that serves the data. */
  readonly podUID?: string;
  /** The cluster ID of the data, in hexadecimal. */
  readonly clusterID?: string;
  /** The history that the data was restored from. */
  readonly history?: string;
  /**
   * The revision of the source.
   * @format int64
   */
  readonly revision?: number;
  /**
   * The first revision that clients see.
   * @format int64
   */
  readonly startRevision?: number;
}

/** The last report of the Job that prepares the data. */
export interface RestoreJobReport {
  /** What the Job is doing, or the code of its error. */
  readonly reason: string;
  /** The same in a sentence. */
  readonly message: string;
  /** Whether the last attempt failed. */
  readonly isError?: boolean;
  /** Whether no retry can cure the error. */
  readonly isPermanent?: boolean;
}

/** How a restore went. */
export interface EtcdRestoreStatus {
  /** Where the restore stands. */
  readonly phase?: RestorePhase;
  /** The state of a running restore. Before `Joining`, deleting the EtcdRestore rolls it back. */
  readonly state?: 'Fencing' | 'Preparing' | 'BackingUp' | 'Blocked' | 'Seeding' | 'Joining' | 'RollingBack';
  /** The cluster ID that this restore produced, in hexadecimal. It is set when the restore is committed. */
  readonly clusterID?: string;
  /** The last report of the restore's Job. */
  readonly job?: RestoreJobReport;
  /**
   * What holds and what does not.
   * @listMapKey type
   */
  readonly conditions?: readonly Condition[];
  /** The finished data, where the first member of the cluster takes it from. */
  readonly data?: RestoredData;
  /** Name of the cluster that now has the data. */
  readonly restoredCluster?: string;
  /**
   * Revision whose data it has; clients see a higher one, unless bumpRevision is false.
   * @format int64
   */
  readonly restoredRevision?: number;
  /**
   * Bytes restored.
   * @format int64
   */
  readonly restoredSize?: number;
  /**
   * When it began.
   * @dateTime
   */
  readonly startTime?: string;
  /**
   * When it completed.
   * @dateTime
   */
  readonly completionTime?: string;
  /**
   * The generation of the object this status is about.
   * @format int64
   */
  readonly observedGeneration?: number;
}
