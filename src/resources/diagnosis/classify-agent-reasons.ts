/**
 * Classifies the reasons of agents by the attention that they need.
 */
import type { Reason } from '../../model/agent-decision-reasons.ts';

/** The agent waits for manual intervention. */
const INTERVENTION_REASONS: ReadonlySet<string> = new Set<Reason>([
  'VolumeUnreadable',
  'VolumeFull',
  'RestoreLacksRoom',
  'VolumeUnwritable',
  'DataUnreadable',
  'DataDamaged',
  'DataTooOld',
  'DataCopied',
  'GateUnusable',
  'CredentialsMissing',
  'PortTaken',
  'EtcdTooOld',
  'MigrationVersionWrong',
  'SourceDataLost',
  'OutOfMemory',
  'EtcdFails',
  'FormationBlocked',
  'FormationUnwritable',
  'ForeignCluster',
  'SpaceExhausted',
  'HashMismatch',
  'DataCorrupt',
]);

/** The agent takes a destructive step: it quarantines data, or removes a member that did not leave on its own. */
const DESTRUCTIVE_REASONS: ReadonlySet<string> = new Set<Reason>([
  'SeedVolumeLost',
  'EphemeralDataLost',
  'RemovedData',
  'ForeignData',
  'DataDiscarded',
  'DataUnusable',
  'DataRolledBack',
  'LostIdentity',
  'OrphanedMember',
  'LearnerNeverStarted',
  'LearnerSilent',
  'QuarantineFull',
]);

/** The member is serving, but may degrade or fail without manual intervention. */
const WARNING_REASONS: ReadonlySet<string> = new Set<Reason>(['SpaceLow', 'DiskSlow', 'HeartbeatsLate']);

/** Members have different data. If a member restarts now, the other members could reject it. */
const DATA_MISMATCH_REASONS: ReadonlySet<string> = new Set<Reason>(['HashMismatch', 'DataCorrupt']);

const NO_QUORUM_REASONS: ReadonlySet<string> = new Set<Reason>([
  'QuorumLost',
  'PeersUnreachable',
  'NoLeader',
  'SourceDataLost',
]);

/** The member's data is in quarantine, where a restore that was later aborted moved it. */
const RESTORE_ROLLBACK_REASONS: ReadonlySet<string> = new Set<Reason>([
  'DataTakenBack',
  'RestoredDataServes',
]);

/** The agent waits for a part of its own Pod, and not for other members, DNS or the API server. */
const OWN_POD_WAIT_REASONS: ReadonlySet<string> = new Set<Reason>(['EtcdNotAsking', 'CertificatesUnusable']);

export function isOwnPodWaitReason(reason: string): boolean {
  return OWN_POD_WAIT_REASONS.has(reason);
}

export function needsManualIntervention(reason: string): boolean {
  return INTERVENTION_REASONS.has(reason);
}

export function isDestructiveReason(reason: string): boolean {
  return DESTRUCTIVE_REASONS.has(reason);
}

export function isDataMismatchReason(reason: string): boolean {
  return DATA_MISMATCH_REASONS.has(reason);
}

export function isAgentWarningReason(reason: string): boolean {
  return WARNING_REASONS.has(reason);
}

/** Returns whether an agent reports that it cannot reach a quorum. */
export function isNoQuorumReason(reason: string): boolean {
  return NO_QUORUM_REASONS.has(reason);
}

export function isRestoreRollbackReason(reason: string): boolean {
  return RESTORE_ROLLBACK_REASONS.has(reason);
}
