/**
 * How long each stage waits for other members before it continues without them, in milliseconds. Continuing early is
 * never unsafe, because etcd and the confirmation step guard against that. It only costs the time that each comment
 * states.
 */
export const TIMEOUTS_MS = {
  /** A running member answers every heartbeat. A released source member is removed after this long without a message. */
  silentSourceMember: 3_000,
  /** The first login to a voter without an agent takes seconds. Starting removed data costs a container restart. */
  unconfirmedRemoval: 10_000,
  /** A network plugin or a service mesh connects a new Pod within this time. Starting replaced data costs the Pod. */
  firstRecord: 10_000,
  /** If ordinal 0 does not run, a higher ordinal claims the seed after this time multiplied by its ordinal. */
  seedPerOrdinal: 10_000,
  /**
   * The retry interval after starts that failed for a reason other than the data. The cause may have been fixed
   * manually.
   */
  failedStart: 60_000,
  /** The retry interval for damaged data, which a user may have repaired. The kubelet resets its backoff by then. */
  damagedStart: 600_000,
  /** The kubelet reports the termination of a container within this time. */
  terminationReport: 10_000,
  /** A lack of quorum that lasts this long is not an election or a restart. */
  lostQuorum: 10_000,
  /** A new member finds a leader within seconds of its first start. After this time, the agent reports `QuorumLost`. */
  firstLeader: 30_000,
  /**
   * The agent of an adopted member corrects its peer URL within seconds. A first start could not connect to the old
   * URL.
   */
  peerUrl: 10_000,
  /** If all peers respond, the leader accepts a change 5 s after the last of them connected (`HealthInterval`). */
  leaderAgrees: 8_000,
  /** The time for two requests to one voter. A rejected request is retried twice a second. */
  voterAgrees: 1_000,
  /** A lower ordinal registers first. Of two concurrent additions, one can be dropped, which costs 1 s. */
  joinTurn: 1_000,
  /**
   * A joining sibling must register before this member's etcd compares member lists, or etcd may exit. That costs a
   * container backoff of 10 s, so a longer wait gains nothing.
   */
  change: 10_000,
  /**
   * A first start can hang for 30 s on a name that does not resolve, and fails if the member list changes during that
   * time.
   */
  start: 30_000,
  /** An agent that timed out on a busy machine responds within a few cycles. A frozen agent does not. */
  lateAgent: 3_000,
  /** A lower ordinal starts etcd first. Two concurrent first starts delay each other by 7 s on 3.6 and 3.7. */
  startTurn: 3_000,
  /** Another learner's etcd has been released, and opens its peer port next. A longer wait would gain nothing. */
  startingLearner: 7_000,
  /**
   * On 3.6 and 3.7, a listed peer delays a first start by 7 s if it does not respond, or by 30 s if its name does not
   * resolve, so a longer wait gains nothing. On 3.5, a peer that does not respond blocks the start indefinitely.
   */
  peerNotAnswering: 15_000,
  /**
   * etcd rejects new members for 5 s after the first promotion, so a learner that has caught up lets its siblings
   * register first.
   */
  promotionDelay: 3_000,
  /** Two election timeouts are added. etcd repeats a publish request after those and 5 s. */
  publication: 8_000,
  /** A learner with a lower ordinal is promoted first. Raft drops a change that follows another too closely. */
  promotionTurn: 1_000,
  /** The time that a registered learner's Pod may take to pull images and wait for volumes. */
  unstartedWithPod: 600_000,
  /** A registered learner whose Pod is missing or unscheduled only blocks a learner slot. */
  unstartedWithoutPod: 30_000,
  /**
   * A learner that has run before returns from a restart within this time. Members that need its slot do not wait
   * longer.
   */
  silentLearner: 30_000,
  /** A voter that has served for this long has caught up. Quarantined copies are kept at least until then. */
  healthyBeforePruning: 600_000,
  /**
   * Replaces `healthyBeforePruning` while the volume is low on space. A member is a voter only after it has caught up.
   */
  healthyBeforePruningInNeed: 10_000,
  /**
   * After a restore is rolled back, a Pod that runs the restored data terminates within its grace period, usually 30 s.
   * A Pod on a lost node stays in the API, and must not keep the others from their previous data indefinitely.
   */
  restoredData: 45_000,
  /**
   * A leader with late heartbeats transfers leadership only after it has led for this long, so at most six times an
   * hour.
   */
  leadership: 600_000,
  /** The retry interval for a hash comparison that gave no result. */
  hashRetry: 30_000,
  /** A difference can disappear, for example if the member receives a snapshot. */
  hashRecheck: 300_000,
} as const;

/**
 * A learner is promoted only if it is at most this many raft entries behind the leader. etcd itself accepts 90% of the
 * leader's index, which is a million entries behind at index ten million (F30).
 */
export const PROMOTION_LAG_MAX = 500n;

/** The number of quarantined copies of this cluster's own data that are kept for inspection. */
export const QUARANTINE_KEEP = 2;

/** After this many consecutive failed starts, the agent assumes that the next start would also fail (F19). */
export const FAILED_STARTS_MAX = 5;

/**
 * With less free space than this, a failed start is attributed to the full volume and never to the data (F62). etcd
 * allocates its WAL in segments of 64 MiB (`SegmentSizeBytes`, 3.5 to 3.7).
 */
export const FREE_BYTES_MIN = 64 * 1024 * 1024;
