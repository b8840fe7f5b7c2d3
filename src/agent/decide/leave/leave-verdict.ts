/** What a preStop hook may know, and what it may conclude. */
import type { Known } from '../../../model/known.ts';
import type { LocalEtcd } from '../../../model/local-etcd.ts';
import type { EtcdId } from '../../../model/member.ts';
import type { Intent, Self } from '../../../model/member-view.ts';
import type { Volume } from '../../../model/volume.ts';
import type { VotersReport } from '../../../model/voters-report.ts';

/** What a preStop hook has asked of etcd so far. */
export type LeaveAsked = {
  /** Whether it has asked to move the leader already. */
  readonly handedOver: boolean;
  /** When it first asked for its member to be removed; null before that. */
  readonly leavingSinceMs: number | null;
};

/** Everything a leave decision may know; the list is read anew for each one. */
export type LeaveView = LeaveAsked & {
  readonly nowMs: number;
  /** When the hook was called. */
  readonly calledAtMs: number;
  /** The hook must have answered by then; see `leaveBudgetMs`. */
  readonly deadlineMs: number;
  readonly self: Self;
  /**
   * Read anew for each decision. While the API is silent, what it last said to this very hook counts: a Pod that is
   * being deleted is so for good, and should the size have been set back meanwhile, its successor joins anew.
   */
  readonly intent: Known<Intent>;
  readonly etcd: LocalEtcd;
  readonly volume: Volume;
  readonly voters: VotersReport;
  /** How far each voter has come, as far as it answered; for choosing the next leader. */
  readonly raftIndexes: ReadonlyMap<EtcdId, bigint>;
};

/** The closed list of what a preStop hook may conclude. */
export const LEAVE_REASONS = [
  'EtcdNotRunning',
  'EtcdUnresponsive',
  'IntentUnknown',
  'PodNotDeleted',
  'SetDeleted',
  'Hibernation',
  'StillWanted',
  'AlreadyGone',
  'QuorumLost',
  'QuorumAtRisk',
  'LastVoter',
  'LeaveTurn',
  'LeadingStill',
  'ScaledAway',
  'DeadlineReached',
] as const;

export type LeaveReason = (typeof LEAVE_REASONS)[number];

/** Why a verdict is as it is. */
export type LeaveBecause = { readonly reason: LeaveReason; readonly message: string };

export type LeaveVerdict = LeaveBecause &
  (
    | { readonly kind: 'stay' }
    /** `leaderUrl`: the client URL of the leader, which is to have the removal on disk. */
    | { readonly kind: 'already-gone'; readonly memberId: EtcdId; readonly leaderUrl: string }
    /** Look again shortly; the hook is still within its time. */
    | { readonly kind: 'look-again' }
    /** Hand over leadership, then look again. */
    | { readonly kind: 'move-leader'; readonly target: EtcdId; readonly leaderUrl: string }
    /** `voterUrl`: the client URL of the voter that is asked; see `voterToAsk`. */
    | { readonly kind: 'leave'; readonly memberId: EtcdId; readonly voterUrl: string }
  );

/**
 * A Pod that is scaled away ends whatever its hook concludes, and what it leaves behind may cost the quorum;
 * so nothing that may pass ends the hook before its time is up.
 */
export function lookAgain(reason: LeaveReason, message: string): LeaveVerdict {
  return { kind: 'look-again', reason, message };
}
