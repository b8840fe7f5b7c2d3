/**
 * The interface to etcd's membership API. Every call goes to a specific member, has a deadline, and is never retried.
 * An unanswered call is `unknown`, and the caller must list the members again before it decides.
 */
import type { EtcdStatus } from '../../model/local-etcd-state.ts';
import type { EtcdId, Member } from '../../model/member.ts';

/** A member list and the ID of its cluster. */
export type MemberList = { readonly clusterId: EtcdId; readonly members: readonly Member[] };

/** A response, or the reason why there is none. */
export type Answer<T> =
  | { readonly kind: 'answered'; readonly value: T }
  | { readonly kind: 'unknown'; readonly why: string };

/**
 * The reasons for which etcd deliberately rejects a request. All except `other` are expected occasionally. The messages
 * are in `server/etcdserver/errors` of etcd 3.5–3.7.
 */
export const REFUSALS = [
  'unhealthy-cluster',
  'learner-not-ready',
  'not-a-learner',
  'too-many-learners',
  'already-listed',
  'not-found',
  'not-enough-started',
  'not-leader',
  'bad-transferee',
  'learner-cannot',
  'permission-denied',
  /** Nothing is listening. A member may open its client port up to 7 s after it can become leader. */
  'not-reached',
  'other',
] as const;

export type Refusal = (typeof REFUSALS)[number];

/** The outcome of a membership change. An `unknown` change may or may not have been applied. */
export type ChangeOutcome =
  | { readonly kind: 'done' }
  | { readonly kind: 'refused'; readonly refusal: Refusal; readonly text: string }
  | { readonly kind: 'unknown'; readonly why: string };

/** Reads and changes the membership through the member at the specified client URL. */
export type MemberApi = {
  /**
   * Lists the members. With `linearizable`, a quorum confirms the list; otherwise it may be stale. With authentication
   * enabled, anonymous callers are rejected since 3.5.28 and 3.6.9 (GHSA-q8m4-xhhv-38mg), and those two patch releases
   * also require the `root` role. All other calls, except `status`, require that role in every version.
   */
  listMembers(clientUrl: string, linearizable: boolean, signal: AbortSignal): Promise<Answer<MemberList>>;
  addLearner(clientUrl: string, peerUrl: string, signal: AbortSignal): Promise<ChangeOutcome>;
  promote(clientUrl: string, memberId: EtcdId, signal: AbortSignal): Promise<ChangeOutcome>;
  /** Removes a member, and calls `flushChanges` if the removal succeeds. */
  remove(clientUrl: string, memberId: EtcdId, signal: AbortSignal): Promise<ChangeOutcome>;
  /**
   * Makes the member persist that all earlier changes are committed. It proposes a no-op entry, because etcd persists
   * the commit index only together with entries. Call it after observing a change whose response was lost. Best effort:
   * returns whether etcd responded.
   */
  flushChanges(clientUrl: string, signal: AbortSignal): Promise<boolean>;
  /** Replaces the member's peer URLs with `peerUrl`. Before etcd 3.5.31 and 3.6.12, this lists a learner as a voter. */
  updatePeerUrl(
    clientUrl: string,
    memberId: EtcdId,
    peerUrl: string,
    signal: AbortSignal,
  ): Promise<ChangeOutcome>;
  moveLeader(leaderUrl: string, target: EtcdId, signal: AbortSignal): Promise<ChangeOutcome>;
};

/** The members' data differs (`CORRUPT`), or the storage quota is exhausted (`NOSPACE`). */
type Alarm = 'NOSPACE' | 'CORRUPT';

/** Maintenance calls to a single member. Only the alarm calls and `flushCompaction` need a quorum. */
export type MaintenanceApi = {
  status(clientUrl: string, signal: AbortSignal): Promise<Answer<EtcdStatus>>;
  /** Returns the latest revision that the member has applied. */
  revision(clientUrl: string, signal: AbortSignal): Promise<Answer<bigint>>;
  /**
   * Returns the hash of all keys up to `revision` (0 means the member's latest), and its revision. The member reads its
   * entire database, and serves no clients during that time.
   */
  hashKv(clientUrl: string, revision: bigint, signal: AbortSignal): Promise<Answer<HashKv>>;
  /**
   * Waits until the member has finished every compaction that was requested so far, and makes it update the size in use
   * that its status reports. etcd otherwise updates that size only at a later write. Needs a quorum, and changes no data.
   */
  flushCompaction(clientUrl: string, signal: AbortSignal): Promise<Answer<void>>;
  defragment(clientUrl: string, signal: AbortSignal): Promise<Answer<void>>;
  /** Raises NOSPACE for this member. From then on, every member rejects writes. */
  raiseSpaceAlarm(clientUrl: string, memberId: EtcdId, signal: AbortSignal): Promise<Answer<void>>;
  /** Disarms an alarm on all members. */
  disarmAlarms(clientUrl: string, alarm: Alarm, signal: AbortSignal): Promise<Answer<void>>;
};

export type HashKv = { readonly hash: number; readonly revision: bigint; readonly compactRevision: bigint };
