import type { EtcdBackupStatus } from '../../api/etcd-backup.ts';
import { ETCD_BACKUP_SCHEMA } from '../../api/etcd-backup-schema.ts';
import { fittingFields } from '../../api/object-schema.ts';
import { ETCD_BACKUP } from '../../api/own-kinds.ts';
import type { ObjectName, RecordKeeper } from '../../kube/object-api.ts';
import { failureText } from '../../kube/outcome.ts';

/** Returns the current status of an EtcdBackup. @throws Error if it cannot be read */
export async function readBackupStatus(
  api: Pick<RecordKeeper, 'read'>,
  { name, namespace }: ObjectName,
  signal: AbortSignal,
): Promise<EtcdBackupStatus> {
  const found = await api.read(ETCD_BACKUP, { name, namespace }, signal);
  if (found.kind !== 'done') {
    throw new Error(`failed to read the EtcdBackup ${name}: ${failureText(found)}`);
  }
  return fittingFields(ETCD_BACKUP_SCHEMA, 'status', found.value['status']).fields as EtcdBackupStatus;
}
