/** The status of an EtcdCluster. See etcd-cluster.ts for how these types are used. */

import type { Takeover } from './backup-catalog.ts';
import type { Condition } from './kubernetes.ts';
import type { MigrationStatus } from './migration.ts';

/**
 * The observed state of an etcd cluster. No value is estimated: if a member cannot be queried, its entry shows when it
 * was last observed.
 */
export interface EtcdClusterStatus {
  /** A summary of the cluster's state. The operator recomputes it on every reconciliation. */
  readonly phase?: ClusterPhase;
  /**
   * The desired number of members.
   * @format int32
   */
  readonly size?: number;
  /**
   * The number of member Pods that exist.
   * @format int32
   */
  readonly currentReplicas?: number;
  /**
   * The number of members that are serving clients.
   * @format int32
   */
  readonly readyReplicas?: number;
  /** The member ID of the leader, in hexadecimal. */
  readonly leaderID?: string;
  /** The name of the leader's Pod. */
  readonly leader?: string;
  /** The etcd cluster ID, in hexadecimal. */
  readonly clusterID?: string;
  /** The endpoints that clients connect to. */
  readonly clientEndpoints?: readonly string[];
  /**
   * The status of each member, as reported by the member and by the leader.
   * @listMapKey name
   */
  readonly members?: readonly MemberStatus[];
  /**
   * The conditions of the cluster: Available, Ready, Progressing, Degraded, QuorumLost, TLSReady, AuthReady,
   * BackupReady, PredecessorFound, Superseded, CompactionNeeded, QuorumConcentrated, UpgradeBlocked and DataLost.
   * @listMapKey type
   */
  readonly conditions?: readonly Condition[];
  /** Details of a lost quorum. Present while the condition QuorumLost is `True` or `Unknown`. */
  readonly quorumLoss?: QuorumLossStatus;
  /** The takeover mark of the restore that has replaced this cluster. Present while the condition Superseded is `True`. */
  readonly takeover?: Takeover;
  /** The progress of the live migration in `spec.migration`. */
  readonly migration?: MigrationStatus;
  /** The message of the most severe condition. `kubectl get -o wide` shows this message. */
  readonly message?: string;
  /** The lowest etcd version that any member runs. */
  readonly version?: string;
  /** The etcd version that is being rolled out. */
  readonly targetVersion?: string;
  /**
   * A counter for the cluster's data that starts at 1 and increases by 1 with each restore or recovery from quorum
   * loss. This counter is unrelated to `metadata.generation`.
   * @format int32
   */
  readonly generation?: number;
  /** The label selector of the member Pods, for the scale subresource. */
  readonly selector?: string;
  /**
   * When the last backup completed.
   * @dateTime
   */
  readonly lastBackupTime?: string;
  /**
   * When this status last changed.
   * @dateTime
   */
  readonly lastUpdateTime?: string;
  /**
   * The `metadata.generation` that this status describes.
   * @format int64
   */
  readonly observedGeneration?: number;
}

/** A summary of a cluster's state. A cluster leaves `Failed` automatically when the cause is resolved. */
export type ClusterPhase =
  | 'Creating'
  | 'Running'
  | 'Scaling'
  | 'Upgrading'
  | 'Recovering'
  | 'Restoring'
  | 'Migrating'
  | 'Failed'
  | 'Deleting'
  | 'Stopped';

/** The condition types of a cluster. As is usual in Kubernetes, the schema does not restrict them. */
export type ClusterConditionType =
  | 'Available'
  | 'Ready'
  | 'Progressing'
  | 'Degraded'
  | 'QuorumLost'
  | 'TLSReady'
  | 'AuthReady'
  | 'BackupReady'
  | 'PredecessorFound'
  | 'Superseded'
  | 'CompactionNeeded'
  | 'QuorumConcentrated'
  | 'UpgradeBlocked'
  | 'DataLost';

/** The role of a member in its cluster. */
export type MemberRole = 'Leader' | 'Voter' | 'Learner' | 'Unstarted';

/** The last reported state of one member. */
export interface MemberStatus {
  /** The name of the member and of its Pod. */
  readonly name: string;
  /** The member ID, in hexadecimal. Empty until the member is registered in the cluster. */
  readonly id?: string;
  /** The URL that other members connect to. */
  readonly peerURL?: string;
  /** The URL that clients connect to. */
  readonly clientURL?: string;
  /** The role of the member in the cluster. */
  readonly role?: MemberRole;
  /** Whether the member is serving clients. */
  readonly ready?: boolean;
  /** The etcd version that the member runs. */
  readonly version?: string;
  /**
   * The size of the member's database, in bytes.
   * @format int64
   */
  readonly dbSizeBytes?: number;
  /** The member's raft index. */
  readonly raftIndex?: string;
  /**
   * The number of raft entries by which the member lags behind the leader.
   * @format int64
   */
  readonly lagEntries?: number;
  /**
   * The etcd flags that the agent lowered so that the member fits on its volume and within its memory limit.
   * @listMapKey name
   */
  readonly loweredSettings?: readonly LoweredSetting[];
  /**
   * When etcd was last killed because it exceeded its memory limit. Absent after the Pod is replaced.
   * @dateTime
   */
  readonly lastOOMKillTime?: string;
  /** A CamelCase code that states what the member's agent is currently doing, or why the member's Pod cannot run. */
  readonly reason?: string;
  /** A human-readable explanation of `reason`. */
  readonly message?: string;
  /**
   * When the member's state was last observed.
   * @dateTime
   */
  readonly observedAt?: string;
}

/** An etcd flag that is lower than requested. */
export interface LoweredSetting {
  /** The name of the flag, such as `snapshot-count`. */
  readonly name: string;
  /**
   * The value from the spec, or etcd's default. 0 means unlimited.
   * @format int64
   */
  readonly requested: number;
  /**
   * The value that etcd uses.
   * @format int64
   */
  readonly effective: number;
}

/** Details of a lost quorum. */
export interface QuorumLossStatus {
  /** Why the quorum is lost. `VolumesLost` means that the data of a majority is gone or damaged. */
  readonly cause: 'MembersUnreachable' | 'VolumesLost' | 'VolumesRolledBack' | 'ScaledDown' | 'DataCopied';
  /**
   * Voting members that do not respond or have no usable data.
   * @listMapKey name
   */
  readonly lostMembers?: readonly LostMember[];
  /**
   * Members that respond and have data.
   * @listMapKey name
   */
  readonly survivors?: readonly SurvivingMember[];
  /** Whether the cluster can be recovered from a surviving member (`spec.recovery.from: Survivor`). */
  readonly canRecoverFromSurvivor?: boolean;
  /** The name of the EtcdRestore for a recovery that is running or about to start. */
  readonly restore?: string;
  /** The values to set in `spec.recovery` to start a recovery from quorum loss. Absent while a recovery is running. */
  readonly nextRecovery?: NextRecovery;
}

/** A voting member that cannot contribute to a quorum. */
export interface LostMember {
  /** The name of the member and of its Pod. */
  readonly name: string;
  /** Why the member is lost. */
  readonly message: string;
  /** The node of the member's Pod. */
  readonly node?: string;
}

/** A member that still has data. */
export interface SurvivingMember {
  /** The name of the member and of its Pod. */
  readonly name: string;
  /** The term of the last entry in the member's raft log. */
  readonly raftTerm?: string;
  /** The index of the last entry in the member's raft log. */
  readonly raftIndex?: string;
  /**
   * The raft index that the member had applied before its volume was rolled back to an older state. Set only after such
   * a rollback.
   */
  readonly rolledBackFrom?: string;
  /** Why the member's raft log cannot be read. */
  readonly error?: string;
}

/** The values of `spec.recovery` that start a recovery. */
export interface NextRecovery {
  /**
   * The value for `spec.recovery.generation`.
   * @format int32
   */
  readonly generation: number;
  /**
   * The value for `spec.recovery.attempt`.
   * @format int32
   */
  readonly attempt: number;
}
