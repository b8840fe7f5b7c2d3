/**
 * All reasons that the operator defines for the conditions of an EtcdCluster. `docs/reference/status.md` explains each.
 * Conditions can also carry reasons that are copied from agents (`docs/reference/errors.md`), kubelets and Kubernetes
 * controllers.
 */
export const CONDITION_REASONS = [
  // Healthy, or a normal operation is in progress
  'QuorumServes',
  'AsWanted',
  'Settled',
  'AllVotersServe',
  'StepSupported',
  'NoLossSeen',
  'NoQuorumWanted',
  'NotRunning',
  'Hibernating',
  'Creating',
  'Scaling',
  'ScalingInSteps',
  'ScalingUnderWay',
  'RollingOut',
  'UpgradeUnderWay',
  'LogsTooOld',
  'ResumingMembers',
  'MembersStarting',
  'MembersBusy',
  'VolumesGrowing',
  'BackingUp',
  'RestoreUnderWay',
  'SourceUnchecked',
  'MembersJoining',
  'ConfirmationAwaited',
  'CuttingOver',
  'SourceMemberRuns',
  'MembersLeaving',
  'MigrationCompleted',
  'MigrationUnderWay',
  'ReplacingVolumes',
  'Deleting',
  'Paused',
  // Problems
  'NotAsWanted',
  'NoMemberServes',
  'WritesRefused',
  'MembersUnhealthy',
  'MembersStuck',
  'MembersUnknown',
  'VotersUnhealthy',
  'AgentsSilent',
  'NobodyHeard',
  'ScaleInUnsafe',
  'FormationUnknown',
  'FormationBlocked',
  'SurveyingVolumes',
  'SimilarVolumesFound',
  'RestoreFailed',
  'SourceUnfit',
  'SourceDataLost',
  'BackupMissing',
  'MigrationAborted',
  'VolumeReplacementUnsafe',
  'TooManyVolumesEmpty',
  'KnownBugs',
  'HistoryGrowing',
  'BackupsOnTime',
  'BackupAwaited',
  'BackupLate',
  'PredecessorBackups',
  'PlainText',
  'PasswordsUnencrypted',
  'Encrypted',
  'ReplacingAuthority',
  'TLSUnderWay',
  'SecretsForbidden',
  'CertificatesDelayed',
  'CertificateExpiring',
  'CertificateExpired',
  'SecretMissing',
  'CertificateUnusable',
  'IssuerUnavailable',
  'IssuerPending',
  'AuthDisabled',
  'AuthEnabled',
  'AuthUnderWay',
  'AuthDelayed',
  'RootWithoutPassword',
  // Configuration errors that the user must correct
  'SpecInvalid',
  'VersionUnsupported',
  'RepositoryInvalid',
  'OptionsInvalid',
  'StepNotSupported',
  'PasswordUnusable',
  'SigningKeyUnusable',
  'ClusterDomainWrong',
  'ObjectRefused',
  'NameTaken',
] as const;

/** A condition reason that the operator defines. */
export type ConditionReason = (typeof CONDITION_REASONS)[number];

/** A condition reason that is copied from another component. */
export type ExternalReason = string & { readonly brand: 'QuotedReason' };

/** Marks a reason as copied from an agent, a kubelet or a controller. */
export function asExternalReason(reason: string): ExternalReason {
  return reason as ExternalReason;
}
