/** The reasons why a store cannot provide a requested backup. */

import { errorCode } from '../runtime/error-text.ts';

/** The store holds no backup that fits the request. */
export class NoBackupError extends Error {
  readonly code = 'BACKUP_MISSING';
}

/** The data that the store returns does not match the manifest. */
export class BackupDamagedError extends Error {
  readonly code = 'BACKUP_DAMAGED';
}

/** The backup comes from a newer etcd version than the restore target runs, or from a newer release of quorate. */
export class BackupTooNewError extends Error {
  readonly code = 'BACKUP_TOO_NEW';
}

/** None of the provided keys can decrypt a required backup. */
export class BackupKeyError extends Error {
  readonly code = 'BACKUP_KEY_WRONG';
}

/** Several histories match the request. The message lists them. */
export class HistoryAmbiguousError extends Error {
  readonly code = 'HISTORY_AMBIGUOUS';
}

/** The requested state was not stored. The message describes what is stored. */
export class PointMissingError extends Error {
  readonly code = 'POINT_MISSING';
}

/** Returns a rejection handler that ignores the errors with these codes, and throws all others. */
export function ignoring(...codes: readonly string[]): (error: unknown) => undefined {
  return (error) => {
    if (!codes.includes(errorCode(error) ?? '')) {
      throw error;
    }
  };
}
