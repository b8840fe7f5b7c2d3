import type { EtcdId, Member } from './member.ts';

/** The result of probing a listed member's peer port from this Pod. */
export type PeerContact =
  /** The peer responds to `GET /version` with its `etcdVersion` and, if known, the cluster's minor version. */
  | { readonly kind: 'answers'; readonly etcdVersion: string; readonly clusterMinor?: number | undefined }
  /** The connection is refused: the host is up, but etcd is not. This never delays a joining member. */
  | { readonly kind: 'refuses' }
  /**
   * The peer accepts or drops the connection without responding. A joining member would hang for 7 s, or indefinitely
   * on 3.5.
   */
  | { readonly kind: 'silent' }
  /** The peer's name does not resolve. A joining member would hang for 30 s. */
  | { readonly kind: 'unresolved' }
  /** The peer's name resolves to the wrong endpoint: this member, another member, or another cluster (F34, F35). */
  | { readonly kind: 'misdirected'; readonly why: string };

/** A listed member, with the state of its peer port. */
export type ContactedMember = Member & { readonly contact: PeerContact };

/** The leader, as reported by the member that responded. */
export type LeaderReport = {
  readonly id: EtcdId;
  readonly clientUrl: string;
  readonly raftIndex: bigint;
  readonly raftTerm: bigint;
  readonly revision?: bigint | undefined;
  readonly dbSizeBytes?: number;
};

/**
 * The membership as the voters report it. Only a linearizable list proves that a member is *not* in the cluster. A
 * local list may be stale, and a missing response proves nothing.
 */
export type VotersReport =
  | { readonly kind: 'unasked' }
  /** `isSourceBehind`: the only quorum is a migration's source at a lower revision than it had reached. */
  | { readonly kind: 'silent'; readonly why: string; readonly isSourceBehind?: true }
  /** The response has another cluster ID than the formation record, so it comes from another cluster (F35). */
  | { readonly kind: 'foreign'; readonly clusterId: EtcdId; readonly from: string }
  /** A member responds, but no quorum confirms its list. */
  | {
      readonly kind: 'local-list';
      readonly clusterId: EtcdId;
      readonly members: readonly ContactedMember[];
      readonly why: string;
    }
  | {
      readonly kind: 'linearizable';
      readonly clusterId: EtcdId;
      readonly members: readonly ContactedMember[];
      /** Null during a leader election. */
      readonly leader: LeaderReport | null;
      readonly observedAtMs: number;
    };

/** A linearizable member list, with a leader that accepts membership changes. */
export type Quorum = Extract<VotersReport, { kind: 'linearizable' }> & { readonly leader: LeaderReport };
