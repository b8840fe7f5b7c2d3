/**
 * The contents of a store, as reported in the status of an EtcdBackup. See etcd-cluster.ts for how these types are
 * used.
 */

/**
 * The backups that the backup store held for clusters of this name when a Pod of this EtcdBackup last listed the store.
 */
export interface BackupCatalog {
  /**
   * When the Pod started to list the backup store.
   * @dateTime
   */
  readonly time: string;
  /** The URL or directory that was listed. */
  readonly location: string;
  /**
   * The `metadata.generation` of the EtcdBackup that the Pod that listed the backup store was created from.
   * @format int64
   */
  readonly observedGeneration: number;
  /** The UID of the EtcdCluster that the Pod that listed the backup store was created for. */
  readonly clusterUID: string;
  /**
   * When this schedule took its newest snapshot of this cluster.
   * @dateTime
   */
  readonly lastBackupTime?: string;
  /**
   * If the backup store has backups of an earlier cluster with the same name, the ID of that cluster's newest backup
   * history. Not set if this cluster was restored from the backups of another cluster.
   */
  readonly predecessor?: string;
  /** The newest backup histories of further earlier clusters with the same name. */
  readonly otherPredecessors?: readonly string[];
  /** Why a restore of the newest backups of this cluster would fail. */
  readonly restoreError?: string;
  /** Why expired backups could not be deleted. */
  readonly retentionError?: string;
  /**
   * The most recent backup histories, newest first. A backup history is the backups of one sequence of revisions.
   * Creating a cluster, restoring it, and rolling back its volumes each start a new history.
   */
  readonly histories: readonly StoredHistory[];
}

/**
 * The backups of one sequence of revisions. Creating a cluster, restoring it, and rolling back its volumes each start a
 * new history.
 */
export interface StoredHistory {
  /**
   * The ID of the backup history, which you can set in `spec.history` of an EtcdRestore. The ID is the etcd cluster ID,
   * with a suffix such as `.2` after the volumes were rolled back.
   */
  readonly id: string;
  /** The directory that holds the cluster's backups, relative to `location`. */
  readonly path: string;
  /** etcd's cluster ID, in hexadecimal. */
  readonly clusterID: string;
  /** The UID of the EtcdCluster. */
  readonly clusterUID?: string;
  /** The ID of the preceding backup history, if this history began with a restore or a volume rollback. */
  readonly parent?: string;
  /** The ID of the newest backup history that has replaced this one through a restore in place, a takeover or a rollback. */
  readonly replacedBy?: string;
  /**
   * When a restore with `takeOver` replaced the cluster of this backup history.
   * @dateTime
   */
  readonly takeoverTime?: string;
  /**
   * The number of snapshots.
   * @format int64
   */
  readonly snapshots: number;
  /**
   * The number of snapshots whose manifest (metadata file) cannot be read, or whose data is missing.
   * @format int64
   */
  readonly unusableSnapshots?: number;
  /** Why the newest of those snapshots cannot be used. */
  readonly unusableReason?: string;
  /**
   * The point that a restore of this backup history without `pointInTime` selects. Not set if such a restore would be
   * refused.
   */
  readonly latest?: StoredPoint;
  /** Whether a restore without `history` and `pointInTime` selects `latest` of this backup history. */
  readonly isDefault?: boolean;
  /** The ranges of revisions that can be restored, oldest first. */
  readonly ranges: readonly RestorableRange[];
  /** The outages of continuous backup, oldest first. */
  readonly gaps: readonly ArchiveGap[];
  /**
   * The number of older entries that are left out of `ranges` and `gaps`.
   * @format int64
   */
  readonly omitted?: number;
}

/** Consecutive revisions that can be restored. A snapshot with no archived changes is a range of one revision. */
export interface RestorableRange {
  /** The first revision of the range. */
  readonly from: StoredPoint;
  /** The last revision of the range. */
  readonly to: StoredPoint;
  /** The ID of the encryption key: the first 16 hexadecimal digits of its SHA-256. */
  readonly keyID?: string;
}

/** An interval in which continuous backup did not work. The revisions at its start and end can be restored. */
export interface ArchiveGap {
  /** The last revision before the outage of continuous backup. */
  readonly from: StoredPoint;
  /** The revision at the end of the outage of continuous backup. */
  readonly to: StoredPoint;
  /**
   * What the outage of continuous backup means for restores. With `ChangesMissing`, the revisions written during the
   * outage cannot be restored. With `TimesUnknown`, they can be restored by revision, but not by time.
   */
  readonly cause: 'ChangesMissing' | 'TimesUnknown';
}

/** A revision and its time. */
export interface StoredPoint {
  /**
   * The revision.
   * @format int64
   */
  readonly revision: number;
  /**
   * When the snapshot was taken, or when continuous backup received the change.
   * @dateTime
   */
  readonly time: string;
}

/** A mark in the backup store that says that a restore with `takeOver` has replaced a cluster. */
export interface Takeover {
  /** The cluster ID of the replaced cluster, in hexadecimal. */
  readonly clusterID: string;
  /**
   * When the restore wrote the mark.
   * @dateTime
   */
  readonly time: string;
  /**
   * The revision that was restored. The new cluster does not have later writes of the replaced cluster.
   * @format int64
   */
  readonly revision: number;
}

/** A cluster that another cluster has replaced. */
export interface ReplacedCluster {
  /** The cluster ID of the replaced cluster, in hexadecimal. */
  readonly id: string;
  /**
   * When the cluster was replaced.
   * @dateTime
   */
  readonly since: string;
  /** Whether a takeover replaced the cluster, instead of a restore in place. */
  readonly isTakeover?: boolean;
}
