/**
 * The contents of a store, as reported in the status of an EtcdBackup. See etcd-cluster.ts for how these types are
 * used.
 */

/** The backups that the store held for clusters of this name when a Pod of this EtcdBackup last listed the store. */
export interface BackupCatalog {
  /**
   * When the listing started.
   * @dateTime
   */
  readonly time: string;
  /** The URL or directory that was listed. */
  readonly location: string;
  /**
   * The `metadata.generation` of the EtcdBackup that the listing Pod was created from.
   * @format int64
   */
  readonly observedGeneration: number;
  /** The UID of the EtcdCluster that the listing Pod was created for. */
  readonly clusterUID: string;
  /**
   * When this schedule took its newest snapshot of this cluster.
   * @dateTime
   */
  readonly lastBackupTime?: string;
  /**
   * The ID of the newest history of another cluster with the same name. Not set if this cluster was restored from that
   * cluster.
   */
  readonly predecessor?: string;
  /** Why expired backups could not be deleted. */
  readonly retentionError?: string;
  /** The newest histories, newest first. */
  readonly histories: readonly StoredHistory[];
}

/** A sequence of revisions. Creating a cluster, restoring it, and rolling back its volumes each start a new history. */
export interface StoredHistory {
  /** The value for `history` of an EtcdRestore: the cluster ID, with a suffix such as `.2` after a rollback. */
  readonly id: string;
  /** The directory of the cluster, relative to `location`. */
  readonly path: string;
  /** etcd's cluster ID, in hexadecimal. */
  readonly clusterID: string;
  /** The UID of the EtcdCluster. */
  readonly clusterUID?: string;
  /** The ID of the history that this history was restored or rolled back from. */
  readonly parent?: string;
  /**
   * The number of snapshots.
   * @format int64
   */
  readonly snapshots: number;
  /**
   * The number of snapshots whose manifest cannot be read, or whose data is missing.
   * @format int64
   */
  readonly unusableSnapshots?: number;
  /** The ranges of revisions that can be restored, oldest first. */
  readonly ranges: readonly RestorableRange[];
  /** The outages of continuous backup, oldest first. */
  readonly gaps: readonly ArchiveGap[];
  /**
   * The number of older ranges and gaps that are not listed.
   * @format int64
   */
  readonly omitted?: number;
}

/** Consecutive revisions that can be restored. A snapshot with no archived changes is a range of one revision. */
export interface RestorableRange {
  /** The first revision. */
  readonly from: StoredPoint;
  /** The last revision. */
  readonly to: StoredPoint;
  /** The ID of the encryption key: the first 16 hexadecimal digits of its SHA-256. */
  readonly keyID?: string;
}

/** An interval in which continuous backup did not work. The revisions at its start and end can be restored. */
export interface ArchiveGap {
  /** The last revision before the outage. */
  readonly from: StoredPoint;
  /** The revision at the end of the outage. */
  readonly to: StoredPoint;
  /**
   * The kind of gap. With `ChangesMissing`, the revisions inside the gap cannot be restored. With `TimesUnknown`, they
   * can be restored by revision, but not by time.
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
