/** The backup comes from a newer etcd version than the restore target runs, or from a newer release of quorate. */
export class BackupTooNewError extends Error {
  readonly code = 'BACKUP_TOO_NEW';
}
