import type { Stage } from './agent-decision.ts';
import type { AppliedIndexRecord } from './applied-index-record.ts';
import type { VersionedRecord } from './cluster-formation-record.ts';
import type { DefragAtStart } from './defrag-at-startup.ts';
import type { EtcdOptions } from './etcd-options.ts';
import type { EtcdVersion } from './etcd-version.ts';
import type { Known } from './known-or-unknown-value.ts';
import type { LastEntry, LogEnd } from './last-wal-entry.ts';
import type { EtcdStatus, LocalEtcd } from './local-etcd-state.ts';
import type { EtcdId } from './member.ts';
import type { VotersReport } from './member-list-query-result.ts';
import type { ClusterNames } from './member-names-and-urls.ts';
import type { Volume } from './member-volume-state.ts';
import type { SourceReport } from './migration/source-report.ts';
import type { CertificatesFinding } from './mounted-certificate-state.ts';
import type { ContainerTermination, DiskLatency, Sibling } from './peer-pod-state.ts';
import type { KeyHistory } from './uncompacted-history.ts';
import type { LogTail } from './wal-v2-entry-scan-result.ts';

/** The agent's identity and settings, which are constant for the lifetime of its process. */
export type Self = {
  readonly names: ClusterNames;
  readonly ordinal: number;
  readonly podUid: string;
  /**
   * The metadata.uid of this Pod's cluster, if the Pod template provides it. It identifies data of an earlier cluster
   * with the same name while the API is unavailable.
   */
  readonly clusterUid?: string;
  /**
   * The command, followed by member names, that forms the cluster without those members. If undefined, messages show a
   * `kubectl` command.
   */
  readonly formCommand?: string;
  /** Set if the agent shares its process namespace with etcd, and stops etcd for a restore. */
  readonly canStopEtcd?: true;
  /** Set in a release of the etcd chart without persistence, which starts empty after it has lost all Pods. */
  readonly isEphemeral?: true;
  /** Set if the Pod was created for a live migration, whose state the agent must know before it gains a vote. */
  readonly isMigrating?: true;
  /** The version of the etcd in this Pod. */
  readonly etcdVersion: EtcdVersion;
  /** The desired backend quota, in bytes. `quotaOn` returns the quota that etcd gets. */
  readonly quotaBytes: number;
  /** The user's etcd options, before they are fitted to the volume. */
  readonly etcdOptions?: EtcdOptions;
  /** The memory limit of the etcd container, if it is known. */
  readonly memoryBytes?: number | undefined;
  /** Its CPU limit, in thousandths of a core. */
  readonly milliCpu?: number | undefined;
  /** Whether the voters' hashes are compared even if etcd has not raised an alarm. */
  readonly comparesHashes: boolean;
};

/** The desired state from the StatefulSet, and the Pod that the API has under this Pod's name. */
export type Intent = {
  readonly statefulSetUid: string;
  readonly replicas: number;
  readonly statefulSetDeleting: boolean;
  /** Null if the API has no Pod with this Pod's name. */
  readonly ownPod: {
    readonly uid: string;
    readonly deleting: boolean;
    /** See `SiblingPod`. */
    readonly etcdEnd?: ContainerTermination | undefined;
  } | null;
  /** The conditions for defragmentation at startup. If absent, etcd does not defragment at startup. */
  readonly defrag?: DefragAtStart;
};

/** Returns whether the API has this exact Pod and is not deleting it. */
export function isOwnPodStaying({ ownPod }: Intent, { podUid }: Pick<Self, 'podUid'>): boolean {
  return ownPod !== null && ownPod.uid === podUid && !ownPod.deleting;
}

/** The result of resolving this Pod's DNS name. */
export type OwnName = 'unasked' | 'published' | 'unpublished' | 'elsewhere';

/**
 * The result of the last comparison of the voters' hashes, or a comparison that has been running since `checkedAtMs`.
 */
export type HashCheck = {
  /** The key of the compared voters, from `membershipKeyOf`. Empty before the first comparison. */
  readonly membershipKey: string;
  readonly verdict: 'equal' | 'unequal' | 'unknown' | 'under-way';
  /**
   * The client URL of a voter that differed from a majority of all voters in two comparisons. Absent if there is no
   * clear outlier.
   */
  readonly odd?: string;
  /** The client URLs of that majority. */
  readonly agreeing?: readonly string[];
  /** The leader's raft index when the comparison began. */
  readonly raftIndex?: bigint;
  /** Set if the voters' revisions have contradicted each other since, so that a new comparison is due. */
  readonly isContradicted?: true;
  /** Set if the last comparison of these voters that had a result found a difference. */
  readonly hasDiffered?: true;
  readonly checkedAtMs: number;
};

/** The state that the agent keeps from one view to the next. `updateHistory` computes it. */
export type DecisionHistory = {
  readonly stage: Stage;
  /** When `stage` was entered, in milliseconds of the view's clock. */
  readonly stageSinceMs: number;
  /**
   * Since when each member has been idle, by ID. A member is idle if it has never started, or is a learner that does
   * not respond.
   */
  readonly idleSinceMs: ReadonlyMap<EtcdId, number>;
  readonly hashCheck: HashCheck;
  /** Whether etcd is starting as a new member (a seed or a new learner) and has not been seen running yet. */
  readonly isFirstStart: boolean;
  /** Whether this agent removed a lost member of its Pod, and the member that replaces it does not vote yet. */
  readonly replacesMember: boolean;
  /** Whether a recovery has fenced the data on the volume, and the agent has not read that the fence was removed. */
  readonly isFenced: boolean;
  /**
   * After a start without hash checks, the voters at that time, once they are known. They are not compared when this
   * member becomes leader, which usually happens next. Null after any other start.
   */
  readonly unhashedStart: { readonly membershipKey: string | undefined } | null;
  /**
   * Set from a start that defragments (at `fromBytes` of free space) until defragmentation is complete. The Pod is not
   * ready before then. `isRepeated` is set after the running etcd was asked to defragment again. Null at all other
   * times.
   */
  readonly startDefrag: { readonly fromBytes: number; readonly isRepeated: boolean } | null;
  /** Since when this member has been requesting its registration or a removal. Null after any other decision. */
  readonly requestingSinceMs: number | null;
  /** Since when the local etcd has been the leader. Null if it is not the leader. */
  readonly leadingSinceMs: number | null;
  /** Since when etcd has reported the CORRUPT alarm. Null if there is no alarm. */
  readonly corruptSinceMs: number | null;
  /**
   * The voters that this agent has defragmented during the current NOSPACE alarm, by client URL. The value is the
   * revision of the last compaction before the defragmentation.
   */
  readonly defragmented: ReadonlyMap<string, number>;
  /** The defragmentations that have failed during the current NOSPACE alarm. Null if there were none. */
  readonly failedDefrag: {
    readonly attempts: number;
    readonly clientUrl: string;
    readonly why: string;
    readonly inUseBytes: number;
    readonly atMs: number;
  } | null;
  /** The last test start, with the count of failed starts and etcd's termination message before it. */
  readonly testStart: {
    readonly failedStarts: number;
    readonly words: string;
    readonly hasPassed: boolean;
  } | null;
  /** etcd's error, once it is established that etcd cannot start on the data. */
  readonly damage: string | null;
};

export type VoterStatus = EtcdStatus & {
  /** Why the voter did not confirm that its compaction has finished. Its size in use may then be outdated. */
  readonly flushError?: string;
};

/** The input of `decide`: what one agent observed, and when. `decide` has no clock and makes no queries. */
export type MemberView = {
  /** Milliseconds on a monotonic clock. Only differences are meaningful. */
  readonly nowMs: number;
  /** When the remote queries started, on the same clock. No remote fact in this view is older. */
  readonly askedAtMs: number;
  readonly self: Self;
  readonly volume: Volume;
  readonly certificates: CertificatesFinding;
  readonly etcd: LocalEtcd;
  /** The entries that etcd replays at startup. Read only if a decision depends on them. */
  readonly log: LogTail;
  /**
   * The minor of the cluster version that the local etcd has applied. No member runs, or can join with, an older
   * version. Null if unknown.
   */
  readonly clusterMinor: number | null;
  /** The end of the WAL. Read only if `needsLogEnd` is true. */
  readonly logEnd?: LogEnd;
  /** The voters' applied indexes, as last read with the record. They stay valid while the API is unavailable. */
  readonly applied?: AppliedIndexRecord | undefined;
  /** The disk latency. Absent until it has been measured, and if there are few writes. */
  readonly diskPace?: DiskLatency;
  /** Set while a write of etcd or of the agent has been blocked for seconds. */
  readonly isDiskStalled?: true;
  /** Why the agent's own write to the volume has failed. The agent tries one only while etcd has a problem. */
  readonly writeError?: string;
  /** The raft index at which this voter was last seen to have received the database of a leader. */
  readonly copiedAtIndex?: bigint;
  /**
   * The number of heartbeats that etcd sent late within 10 s, counted per follower. This is the lower value of the last
   * two intervals.
   */
  readonly lateHeartbeats?: number;
  /** Absent until it has been measured. */
  readonly keyHistory?: KeyHistory;
  readonly intent: Known<Intent>;
  readonly record: Known<VersionedRecord | 'absent'>;
  readonly voters: VotersReport;
  /** The state of a migration's source. Present only while the source is being checked. */
  readonly source?: SourceReport;
  /** The number of connections to a learner's peer port from hosts without an agent. Counted only if such voters exist. */
  readonly sourceConnections?: number;
  /** Whether the leader of a migrating cluster has a record of this member's removal. Asked only if it is not listed. */
  readonly wasRemoved?: boolean | undefined;
  /** The source's committed position after a linearizable read. Read only if this member seems to be ahead of it. */
  readonly sourceEnd?: LastEntry;
  /** How long the local leader has received nothing from each member. Measured only while source members are released. */
  readonly quietMs?: ReadonlyMap<EtcdId, number>;
  readonly ownName: OwnName;
  /** The other ordinals below the desired size, plus higher ordinals that are still in the member list. */
  readonly siblings: readonly Sibling[];
  /**
   * The etcd status of each voter. Queried only while space is low, and before a join on a small volume. Otherwise
   * empty.
   */
  readonly voterStatuses: ReadonlyMap<EtcdId, VoterStatus>;
  readonly history: DecisionHistory;
  /** Why the download that a restore has requested fails. */
  readonly downloadError?: string;
};

/** Returns whether the local etcd is the leader. */
export function isLocalEtcdLeader({ etcd }: MemberView): boolean {
  return etcd.kind === 'running' && etcd.status.leaderId === etcd.status.memberId;
}

/** Returns how the previous etcd process of a Pod has terminated, if the API has reported that. */
export function terminationOf(
  { self, intent, siblings }: MemberView,
  ordinal: number | undefined,
): ContainerTermination | undefined {
  if (ordinal === self.ordinal) {
    return intent.known ? intent.value.ownPod?.etcdEnd : undefined;
  }
  const pod = siblings.find((sibling) => sibling.ordinal === ordinal)?.pod;
  return pod?.known && pod.value.kind === 'present' ? pod.value.etcdEnd : undefined;
}

/** Returns how long the agent has been in `stage`, or 0 if its last decision was in another stage. */
export function waitedMs(view: MemberView, stage: Stage): number {
  return view.history.stage === stage ? view.nowMs - view.history.stageSinceMs : 0;
}
