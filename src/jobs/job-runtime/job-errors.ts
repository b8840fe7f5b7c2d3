/** Distinguishes errors that a retry can fix from errors that require a change by the user. */

import type { BackupProblem, BackupReason } from '../../api/backup-reasons.ts';
import { asExternalReason } from '../../api/condition-reasons.ts';
import type { RestoreJobReport } from '../../api/types/etcd-restore.ts';
import type { RestoreJobConfig } from '../../resources/restore/restore-job-config.ts';
import { errorCode, errorText } from '../../runtime/error-text.ts';

const PERMANENT_CODES: readonly string[] = [
  'SECRET_MISSING',
  'BACKUP_KEY_UNUSABLE',
  'BACKUP_KEY_WRONG',
  'BACKUP_UNDECIPHERABLE',
  'STORE_FORBIDDEN',
  'STORE_PLACE_MISSING',
  'STORE_FULL',
  'STORE_REFUSED',
  'STORE_OBJECT_ARCHIVED',
  'BACKUP_CLUSTER_GONE',
  'BACKUP_NOT_LISTED',
  'BACKUP_MISSING',
  'BACKUP_DAMAGED',
  'BACKUP_TOO_NEW',
  'BACKUP_UNFIT',
  'BACKUP_NEEDS_TLS',
  'SNAPSHOT_FORMAT_UNKNOWN',
  'SNAPSHOT_WITHOUT_HASH',
  'SNAPSHOT_TOO_LARGE',
  'SNAPSHOT_HAS_USERS',
  'CHANGES_UNREADABLE',
  'POINT_MISSING',
  'HISTORY_AMBIGUOUS',
  'DRILL_FAILED',
  'DATA_EXCEEDS_QUOTA',
  'KEYS_NOT_RESTORED',
  'SECRETS_NOT_STORED',
  'TAKEOVER_IMPOSSIBLE',
  'TAKEOVER_REPEATED',
  'CHART_CHANGE_REFUSED',
  'CHART_RESTORE_FAILED',
];

export function isPermanent(error: unknown): boolean {
  return PERMANENT_CODES.includes(errorCode(error) ?? '');
}

/** Converts an error code to a condition reason in CamelCase. */
function reasonOf(code: string | undefined): BackupReason {
  return code === undefined
    ? 'BackupFailed'
    : asExternalReason(
        code.toLowerCase().replaceAll(/(^|_)([a-z])/g, (_, _gap, letter: string) => letter.toUpperCase()),
      );
}

export function problemOf(error: unknown): BackupProblem {
  return { reason: reasonOf(errorCode(error)), message: `${errorText(error)}.` };
}

const BACKUP = 'spec.backupName or spec.source.path';
const KEY = 'encryption.keySecret of spec.source, or of the EtcdBackup';

/**
 * The field to change for each error code. A leading dot marks a field of the cluster spec. Store and Secret errors
 * already name their field.
 */
const FIELDS: Readonly<Record<string, string>> = {
  BACKUP_MISSING: BACKUP,
  STORE_OBJECT_MISSING: BACKUP,
  BACKUP_DAMAGED: BACKUP,
  SNAPSHOT_DAMAGED: BACKUP,
  BACKUP_UNFIT: BACKUP,
  CHANGES_UNREADABLE: 'spec.pointInTime',
  POINT_MISSING: 'spec.pointInTime (and spec.history, to select a backup history)',
  HISTORY_AMBIGUOUS: 'spec.history to one of these IDs',
  BACKUP_KEY_WRONG: KEY,
  BACKUP_KEY_UNUSABLE: KEY,
  BACKUP_UNDECIPHERABLE: KEY,
  SNAPSHOT_FORMAT_UNKNOWN: 'spec.source.path or the uploaded file',
  SNAPSHOT_WITHOUT_HASH: 'spec.skipHashCheck',
  SECRETS_NOT_STORED: `spec.restoreSecrets or ${KEY}`,
  TAKEOVER_IMPOSSIBLE: 'spec.takeOver, or the credentials or the path of the backup',
  SNAPSHOT_TOO_LARGE: '.storage.size',
  DATA_EXCEEDS_QUOTA: '.etcd.quotaBackendBytes and .storage.size',
  SNAPSHOT_HAS_USERS: '.security.auth',
  BACKUP_TOO_NEW: '.version',
  BACKUP_NEEDS_TLS: '.security.tls',
};

/** Builds the report for a failed restore. If a retry cannot fix the error, the report names the field to change. */
export function errorReportOf(
  error: unknown,
  { replaces, templateField }: Pick<RestoreJobConfig, 'replaces' | 'templateField'>,
): RestoreJobReport {
  const report = { ...problemOf(error), isError: true };
  const field = FIELDS[errorCode(error) ?? ''];
  if (field === undefined) {
    return isPermanent(error)
      ? {
          ...report,
          message: `${report.message} Then restore again under a new name (create a new EtcdRestore).`,
          isPermanent: true,
        }
      : report;
  }
  const clusterField =
    replaces === null
      ? field.replaceAll(/(?<=^| )\./g, `spec.${templateField ?? 'clusterTemplate'}.`)
      : `${field.replaceAll(/(?<=^| )\./g, 'spec.')} of the EtcdCluster`;
  const remedy = `Change ${field.startsWith('.') ? clusterField : field}, and restore again under a new name (create a new EtcdRestore).`;
  return { ...report, message: `${report.message} ${remedy}`, isPermanent: true };
}
