/** Separates the errors of a restore that a retry may cure from those that need a different request. */
import type { RestoreJobReport } from '../../api/etcd-restore.ts';
import type { RestoreOrder } from '../../resources/restore/restore-order.ts';
import { errorCode, errorText } from '../../runtime/error-text.ts';
import { reasonOf } from './report-backup.ts';

const BACKUP = 'spec.backupName or spec.source.path';
const KEY = 'encryption.keySecret of spec.source, or of the EtcdBackup';

/** For each permanent error, the field to change. A field of the cluster's spec starts with a dot. */
const FIELDS: Readonly<Record<string, string>> = {
  BACKUP_MISSING: BACKUP,
  STORE_OBJECT_MISSING: BACKUP,
  BACKUP_DAMAGED: BACKUP,
  SNAPSHOT_DAMAGED: BACKUP,
  BACKUP_UNFIT: BACKUP,
  CHANGES_UNREADABLE: 'spec.pointInTime',
  POINT_MISSING: 'spec.pointInTime',
  BACKUP_KEY_WRONG: KEY,
  BACKUP_KEY_UNUSABLE: KEY,
  BACKUP_UNDECIPHERABLE: KEY,
  STORE_PLACE_MISSING: 'the bucket, container or path of spec.source, or of the EtcdBackup',
  BACKUP_TOO_NEW: '.version',
  BACKUP_NEEDS_TLS: '.security.tls',
};

export function errorReportOf(
  error: unknown,
  { replaces }: Pick<RestoreOrder, 'replaces'>,
): RestoreJobReport {
  const code = errorCode(error);
  const report = { reason: reasonOf(code), message: `${errorText(error)}.`, isError: true };
  const field = FIELDS[code ?? ''];
  if (field === undefined) {
    return report;
  }
  const ofCluster = replaces === null ? `spec.clusterTemplate${field}` : `spec${field} of the EtcdCluster`;
  const remedy = `Change ${field.startsWith('.') ? ofCluster : field}, and restore again under a new name.`;
  return { ...report, message: `${report.message} ${remedy}`, isPermanent: true };
}
