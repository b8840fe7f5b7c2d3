/** The etcd options of an EtcdCluster. See etcd-cluster.ts for how these types are used. */

import type { Quantity } from './kubernetes.ts';

/** etcd configuration options. Options that are not set use etcd's defaults. */
export interface EtcdOptionsSpec {
  /**
   * The database size at which etcd rejects writes, such as `4Gi`. The volume must hold twice this size plus the WAL.
   * etcd recommends at most 8Gi.
   * @assumed 2Gi, or the largest quota that fits a smaller volume
   */
  readonly quotaBackendBytes?: Quantity;
  /**
   * The mode of automatic compaction of etcd's key history. Requires `autoCompactionRetention`.
   * @assumed periodic
   */
  readonly autoCompactionMode?: 'periodic' | 'revision';
  /**
   * How much key history automatic compaction retains: a duration such as `30m` in `periodic` mode, or a number of
   * revisions in `revision` mode. If not set, all history is retained.
   * @maxLength 32
   */
  readonly autoCompactionRetention?: string;
  /**
   * When the members' data is compared to detect corruption. `Always` compares the data after each compaction, whenever
   * a member starts, and after the voting members or the leader change. A member that defragments a large database at
   * startup skips the startup check. `AfterCompaction` runs only the check after each compaction, which is the only
   * check that does not block clients. Use `AfterCompaction` for multi-gigabyte databases that are compacted regularly.
   * @assumed Always
   */
  readonly corruptionChecks?: 'Always' | 'AfterCompaction';
  /**
   * The number of committed entries between two raft snapshots. If that many entries of the maximum request size do
   * not fit on the volume, the agent lowers the value, but not below 2000, and reports the value in
   * `status.members[].loweredSettings`. The default is also lowered to fit the memory limit.
   * @assumed 100000 in etcd 3.5, 10000 since 3.6
   * @format int64
   * @minimum 1
   */
  readonly snapshotCount?: number;
  /**
   * The interval between leader heartbeats, in milliseconds.
   * @assumed 100
   * @format int32
   * @minimum 10
   * @maximum 5000
   */
  readonly heartbeatIntervalMs?: number;
  /**
   * How long a follower waits without a heartbeat before it starts an election, in milliseconds. Must be at least five
   * times `heartbeatIntervalMs`.
   * @assumed 1000
   * @format int32
   * @minimum 50
   * @maximum 50000
   */
  readonly electionTimeoutMs?: number;
  /**
   * Additional etcd options, keyed by etcd flag name, such as `max-request-bytes`. Options that the agent manages are
   * rejected.
   * @maxProperties 64
   */
  readonly extraArgs?: Readonly<Record<string, OptionText>>;
}

/**
 * The value of an etcd option, written as on the etcd command line.
 * @maxLength 1000
 */
export type OptionText = string;
