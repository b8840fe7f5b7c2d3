/**
 * The reasons of an EtcdRestore's Ready condition. `docs/reference/status.md` explains each. In addition, the Job's
 * error codes appear as reasons, such as `BackupKeyWrong` for BACKUP_KEY_WRONG.
 */
export const RESTORE_REASONS = [
  // Waiting to start
  'AnotherRestore',
  'ClusterMissing',
  'ClusterForming',
  'ClusterHibernated',
  'ClusterPaused',
  'ClusterMigrating',
  'ClusterSuperseded',
  'BackupMissing',
  'BackupAmbiguous',
  'MembersReady',
  'NobodyHeard',
  'AgentsNotReady',
  'RecordUnreadable',
  // Running
  'MembersStop',
  'PodWaits',
  'Downloading',
  'RestoreLacksRoom',
  'Delivering',
  'ObjectRefused',
  'BackingUp',
  'FormationBlocked',
  'Seeding',
  'MembersJoin',
  'QuorumServes',
  'TakingBack',
  'RestoringKeys',
  // Succeeded
  'Completed',
  'DryRun',
  // Failed
  'AlreadyRan',
  'Cancelled',
  'SpecInvalid',
  'NameTaken',
  'ClusterIDMismatch',
  'HistoryUnknown',
  'QuorumLeft',
  'NoSurvivor',
  'NewerSurvivor',
  'JobFailed',
  'TimedOut',
  'TakenBack',
  'NotServing',
  'OtherData',
  'ClusterDeleted',
  'SecretsUnusable',
  'DataTooOld',
  'RehearsalOverdue',
] as const;

export type RestoreReason = (typeof RESTORE_REASONS)[number];
