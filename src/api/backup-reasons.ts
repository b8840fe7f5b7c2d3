import type { Problem } from '../model/problem-reason-and-message.ts';
import type { ExternalReason } from './condition-reasons.ts';

/** All reasons that quorate defines for the conditions of an EtcdBackup. `docs/reference/status.md` explains each. */
export const BACKUP_REASONS = [
  // Healthy, or a normal operation is in progress
  'Running',
  'Completed',
  'AlreadyRan',
  'BackupAwaited',
  'BackupsKept',
  'Suspended',
  // Problems
  'SpecInvalid',
  'ClusterMissing',
  'BackupNotRestorable',
  'ObjectRefused',
  'NameTaken',
  'PodWaits',
  'JobFailed',
  'PodFailed',
  'OOMKilled',
  'BackupFailed',
  'BackupOverdue',
  'ClockSkewed',
  'RestoreTestOverdue',
  'RestoreTestFailed',
  'ArchiveSilent',
  'ArchiveInterrupted',
  'ArchiveBehind',
  'SpecNotStored',
  // The Archiving condition
  'Starting',
  'Snapshotting',
  'Following',
  'GapClosed',
  'Interrupted',
  // The Verified condition
  'Restored',
  'NotCompared',
  // The PredecessorFound condition
  'PredecessorBackups',
] as const;

/**
 * The reason of an EtcdBackup condition. An external reason is either a Job's error code in CamelCase, such as
 * `StoreForbidden`, or the reason that Kubernetes gives for a failed Pod, such as `Evicted`.
 */
export type BackupReason = (typeof BACKUP_REASONS)[number] | ExternalReason;

/** The reason and the message of an EtcdBackup condition. */
export type BackupProblem = Problem<BackupReason>;
