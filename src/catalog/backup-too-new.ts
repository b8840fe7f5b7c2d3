/** The backup is of a newer etcd than the one that is to run on it, or of a newer release of this program. */
export class BackupTooNewError extends Error {
  readonly code = 'BACKUP_TOO_NEW';
}
