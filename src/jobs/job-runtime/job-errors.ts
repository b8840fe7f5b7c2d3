/** Distinguishes errors that a retry can fix from errors that require a change by the user. */
import type { BackupProblem, BackupReason } from '../../api/backup-reasons.ts';
import { asExternalReason } from '../../api/condition-reasons.ts';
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
  'SECRETS_NOT_STORED',
  'TAKEOVER_IMPOSSIBLE',
  'CHART_CHANGE_REFUSED',
  'CHART_RESTORE_FAILED',
];

export function isPermanent(error: unknown): boolean {
  return PERMANENT_CODES.includes(errorCode(error) ?? '');
}

/** Converts an error code to a condition reason in CamelCase. */
export function reasonOf(code: string | undefined): BackupReason {
  return code === undefined
    ? 'BackupFailed'
    : asExternalReason(
        code.toLowerCase().replaceAll(/(^|_)([a-z])/g, (_, _gap, letter: string) => letter.toUpperCase()),
      );
}

export function problemOf(error: unknown): BackupProblem {
  return { reason: reasonOf(errorCode(error)), message: `${errorText(error)}.` };
}
