/** The input and the output of the preStop hook's decisions. */

import type { Intent, Self } from '../../../model/agent-observed-state.ts';
import type { Known } from '../../../model/known-or-unknown-value.ts';
import type { LocalEtcd } from '../../../model/local-etcd-state.ts';
import type { EtcdId } from '../../../model/member.ts';
import type { VotersReport } from '../../../model/member-list-query-result.ts';
import type { Volume } from '../../../model/member-volume-state.ts';
import type { MigrationRecord } from '../../../model/migration/migration-record.ts';

/** The requests that the preStop hook has sent to etcd so far. */
export type LeaveRequests = {
  /** Whether the hook has already requested a leadership transfer. */
  readonly handedOver: boolean;
  /** When the hook first requested the removal of its member. Null before that. */
  readonly leavingSinceMs: number | null;
};

/** The input of a leave decision. The member list is read again for each decision. */
export type LeaveView = LeaveRequests & {
  readonly nowMs: number;
  /** When the hook was called. */
  readonly calledAtMs: number;
  /** The time by which the hook must return. See `leaveBudgetMs`. */
  readonly deadlineMs: number;
  readonly self: Self;
  /**
   * Read again for each decision. If the API does not respond, its last answer to this hook call applies. A Pod
   * deletion cannot be undone, and if the cluster was scaled up again, the replacement Pod joins as a new member.
   */
  readonly intent: Known<Intent>;
  /** The live migration in progress, as the agent last read it. */
  readonly migration?: MigrationRecord | undefined;
  /** Read only during a migration. */
  readonly isNamespaceDeleting?: boolean | 'denied';
  readonly etcd: LocalEtcd;
  readonly volume: Volume;
  readonly voters: VotersReport;
  /** The raft index of each voter that responded. Used to choose the next leader. */
  readonly raftIndexes: ReadonlyMap<EtcdId, bigint>;
  /** For each ordinal, how many remaining voters cannot connect to its peer URL. Used to choose the next leader. */
  readonly failedCallers?: ReadonlyMap<number, number> | undefined;
};

/** All reasons that the preStop hook can report. */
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
  'LeavingSource',
  'DeadlineReached',
] as const;

export type LeaveReason = (typeof LEAVE_REASONS)[number];

/** The reason and the message of a verdict. */
export type LeaveCause = { readonly reason: LeaveReason; readonly message: string };

export type LeaveVerdict = LeaveCause &
  (
    | { readonly kind: 'stay' }
    /** `leaderUrl` is the client URL of the leader, which must have the removal on disk. */
    | { readonly kind: 'already-gone'; readonly memberId: EtcdId; readonly leaderUrl: string }
    /** The hook still has time, and checks again shortly. */
    | { readonly kind: 'look-again' }
    /** The hook transfers leadership, and then checks again. */
    | { readonly kind: 'move-leader'; readonly target: EtcdId; readonly leaderUrl: string }
    /** `voterUrl` is the client URL of the voter that receives the request. See `chooseVoterForChange`. */
    | { readonly kind: 'leave'; readonly memberId: EtcdId; readonly voterUrl: string }
  );

/**
 * Returns a verdict to check again. The Pod terminates whatever the hook decides, and a member that stays listed can
 * cost the quorum. A temporary problem therefore never ends the hook before its deadline.
 */
export function retryLeave(reason: LeaveReason, message: string): LeaveVerdict {
  return { kind: 'look-again', reason, message };
}
