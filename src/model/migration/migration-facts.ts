/** The input and the output of the migration's state machine. */

import type { FormationRecord } from '../cluster-formation-record.ts';
import type { MigrationRecord, SourceMember } from './migration-record.ts';
import type { SurveyedSource } from './source-report.ts';

export type MigrationReason =
  | 'SourceUnchecked'
  | 'SourceUnfit'
  | 'SourceDataLost'
  | 'BackingUp'
  | 'BackupMissing'
  | 'MembersJoining'
  | 'ConfirmationAwaited'
  | 'CuttingOver'
  | 'SourceMemberRuns'
  | 'MembersLeaving'
  | 'MigrationAborted'
  | 'MigrationCompleted';

export type MigrationWait = {
  readonly reason: MigrationReason;
  readonly message: string;
  /** The source member that can be stopped now without risking the quorum. */
  readonly memberToStop?: string;
  /** The source member that stays listed until the user releases it. */
  readonly memberToRelease?: string;
};

/** An entry of the member list that a quorum has confirmed. */
export type ConfirmedMember = SourceMember & {
  /** Undefined for a member of the source. */
  readonly ordinal: number | undefined;
  readonly isLearner: boolean;
  readonly isLeader: boolean;
  /** Whether its peer port responds to any agent. Undefined if only agents of an earlier release have reported. */
  readonly responds: boolean | undefined;
};

/** One desired member of the new cluster, as its agent reports it. */
export type NewMember = {
  readonly name: string;
  /** `ready-learner` has caught up and waits for the cutover. `out` has seen that no new member is listed. */
  readonly state: 'unreported' | 'empty' | 'joining' | 'ready-learner' | 'voter' | 'out' | 'source-lost';
  /** Whether its volume has data of a member that is not known to be removed. */
  readonly hasData: boolean;
  /** Whether its volume has data of a member that is not known to be a learner. */
  readonly mayHaveVoted: boolean;
  /** Whether its agent is from a release that removes source members without the user's consent. */
  readonly isAgentOutdated: boolean;
  /** What the agent is doing, or why it has not reported. */
  readonly report: string;
};

export type MigrationFacts = {
  readonly nowMs: number;
  readonly request: 'Join' | 'CutOver' | 'Abort';
  readonly isDeleting: boolean;
  /** The names of the source members that the user has released. */
  readonly released: readonly string[];
  readonly endpoints: readonly string[];
  readonly formation: FormationRecord;
  /** One entry for each ordinal below the size of the migration. */
  readonly members: readonly NewMember[];
  /** Undefined if no quorum confirms a member list, or while the agents disagree about it. */
  readonly listed: readonly ConfirmedMember[] | undefined;
  /** The highest revision that a new member reports. 0 if none does. */
  readonly revision: number;
  /** The etcd minor version of the new members. */
  readonly minor: number;
  /** The result of the checks from every new Pod. */
  readonly source: { readonly passed: SurveyedSource } | MigrationWait;
  /** Undefined if the backup is complete or is not requested. */
  readonly backup: MigrationWait | undefined;
};

export type MigrationStep =
  | { readonly kind: 'wait'; readonly awaited: MigrationWait }
  | { readonly kind: 'write'; readonly migration: MigrationRecord; readonly formation: FormationRecord };

export function sourceIn(listed: readonly ConfirmedMember[]): readonly ConfirmedMember[] {
  return listed.filter(({ ordinal }) => ordinal === undefined);
}

export function silentIn(listed: readonly ConfirmedMember[]): readonly ConfirmedMember[] {
  return listed.filter(({ responds }) => responds === false);
}

/** Returns whether it is certain that no member of this cluster has ever joined the source. */
export function isSourceUntouched({ isUntouched }: MigrationRecord, { phase }: FormationRecord): boolean {
  return isUntouched === true || phase === 'Unformed';
}
