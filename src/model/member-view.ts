import type { AppliedNote } from './applied-note.ts';
import type { CertificatesFinding } from './certificates.ts';
import type { ContainerEnd } from './container-end.ts';
import type { Stage } from './decision.ts';
import type { DefragAtStart } from './defrag-start.ts';
import type { DiskPace } from './disk-pace.ts';
import type { EtcdVersion } from './etcd-version.ts';
import type { VersionedRecord } from './formation-record.ts';
import type { Known } from './known.ts';
import type { LogEnd } from './last-entry.ts';
import type { EtcdStatus, LocalEtcd } from './local-etcd.ts';
import type { LogTail } from './log-tail.ts';
import type { EtcdId } from './member.ts';
import type { ClusterNames } from './naming.ts';
import type { Sibling } from './sibling.ts';
import type { Volume } from './volume.ts';
import type { VotersReport } from './voters-report.ts';

/** Who this agent is; constant for the life of its process. */
export type Self = {
  readonly names: ClusterNames;
  readonly ordinal: number;
  readonly podUid: string;
  /**
   * metadata.uid of the cluster this Pod belongs to, as its template says; undefined where nobody said. It tells
   * the data of an earlier cluster of this name from one's own while the API cannot be asked.
   */
  readonly clusterUid?: string;
  /** What a human types, before the names, to have the cluster formed without members; undefined: `kubectl`. */
  readonly formCommand?: string;
  /** Set if the agent shares its process namespace with etcd, and stops etcd for a restore. */
  readonly canStopEtcd?: true;
  /** The etcd that runs beside this agent. */
  readonly etcdVersion: EtcdVersion;
  /** The backend quota that is wanted of etcd, in bytes; what it gets, `quotaOn` says. */
  readonly quotaBytes: number;
  /** Whether the hashes of voters are compared before etcd has raised an alarm. */
  readonly comparesHashes: boolean;
};

/** What the StatefulSet wants, and whether this Pod is still the one it means. */
export type Intent = {
  readonly statefulSetUid: string;
  readonly replicas: number;
  readonly statefulSetDeleting: boolean;
  /** Null when the API has no Pod under this Pod's name. */
  readonly ownPod: {
    readonly uid: string;
    readonly deleting: boolean;
    /** See `SiblingPod`. */
    readonly etcdEnd?: ContainerEnd;
  } | null;
  /** When etcd writes its database anew as it starts; absent: never. */
  readonly defrag?: DefragAtStart;
};

/** Whether the API knows this very Pod and is not deleting it. */
export function isOwnPodStaying({ ownPod }: Intent, { podUid }: Pick<Self, 'podUid'>): boolean {
  return ownPod !== null && ownPod.uid === podUid && !ownPod.deleting;
}

/** What the agent's own name resolves to, as seen in DNS. */
export type OwnName = 'unasked' | 'published' | 'unpublished' | 'elsewhere';

/** What the last comparison of the voters' hashes said, or that it is under way since `checkedAtMs`. */
export type HashCheck = {
  /** The voters compared, as `membershipKeyOf` spells them; empty when none ever were. */
  readonly membershipKey: string;
  readonly verdict: 'equal' | 'unequal' | 'unknown' | 'under-way';
  /** Client URL of a voter that differs from a majority of all, as was found twice; absent where that is not clear. */
  readonly odd?: string;
  readonly checkedAtMs: number;
};

/** The little that is remembered between two views; `remember` alone makes the next one. */
export type History = {
  readonly stage: Stage;
  /** When `stage` was entered, in milliseconds of the view's clock. */
  readonly stageSinceMs: number;
  /** Since when each member has been seen to be of no use, by ID: it never started, or is a learner that does not answer. */
  readonly idleSinceMs: ReadonlyMap<EtcdId, number>;
  readonly hashCheck: HashCheck;
  /** Whether etcd is starting as a new member (a seed or a new learner) and has not been seen running yet. */
  readonly isFirstStart: boolean;
  /**
   * After a start without hashes, the voters of that time, once they are listed: they are not compared when the leadership
   * comes here, as it does next. Null after any other start.
   */
  readonly unhashedStart: { readonly membershipKey: string | undefined } | null;
  /**
   * Of a start that defragments from so many free bytes on, until that is done; the Pod is not ready before. `isRepeated`
   * once the running etcd was asked to. Null at all other times.
   */
  readonly startDefrag: { readonly fromBytes: number; readonly isRepeated: boolean } | null;
  /** Since when this member has asked to be registered and done nothing else; null when it last did something else. */
  readonly registeringSinceMs: number | null;
  /** Since when the etcd beside this agent leads; null while another one does. */
  readonly leadingSinceMs: number | null;
  /** Since when etcd says that members differ; null while it does not. */
  readonly corruptSinceMs: number | null;
};

/** Everything `decide` may know: what one agent saw, and when. It has no clock and asks nobody. */
export type MemberView = {
  /** Milliseconds on a monotonic clock; only differences mean anything. */
  readonly nowMs: number;
  /** When others began to be asked, on the same clock: what can change without this agent is at most as old. */
  readonly askedAtMs: number;
  readonly self: Self;
  readonly volume: Volume;
  readonly certificates: CertificatesFinding;
  readonly etcd: LocalEtcd;
  /** What etcd replays, or would replay if it were started; read only where something depends on it. */
  readonly log: LogTail;
  /**
   * The minor of the cluster version that the etcd beside me has applied: no member runs an older one, nor may
   * one join. Null where it was not asked or did not say.
   */
  readonly clusterMinor: number | null;
  /** Where the log ends; read only while that matters, see `isLogEndWanted`. */
  readonly logEnd?: LogEnd;
  /** How far the voters had come, as last read beside the record: it still holds while the API cannot be asked. */
  readonly applied?: AppliedNote | undefined;
  /** How quick the disk is; absent until that was measured, and where little is written. */
  readonly diskPace?: DiskPace;
  /** Heartbeats that etcd sent late within 10 s, one for each follower; the fewer of the last two such times. */
  readonly lateHeartbeats?: number;
  readonly intent: Known<Intent>;
  readonly record: Known<VersionedRecord | 'absent'>;
  readonly voters: VotersReport;
  readonly ownName: OwnName;
  /** The other ordinals below the wanted size, plus those above it that are still listed. */
  readonly siblings: readonly Sibling[];
  /** What each voter says of itself; asked while space is short, and before a join on a small volume, else empty. */
  readonly voterStatuses: ReadonlyMap<EtcdId, EtcdStatus>;
  readonly history: History;
};

/** Whether the etcd beside this agent leads. */
export function isBesideLeader({ etcd }: MemberView): boolean {
  return etcd.kind === 'running' && etcd.status.leaderId === etcd.status.memberId;
}

/** How long the view's stage has lasted; 0 when the last decision was in another stage. */
export function waitedMs(view: MemberView, stage: Stage): number {
  return view.history.stage === stage ? view.nowMs - view.history.stageSinceMs : 0;
}
