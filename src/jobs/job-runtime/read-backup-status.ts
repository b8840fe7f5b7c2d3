import { failureText } from '../../adapters/kube/api-call-outcome.ts';
import type { ObjectName, RecordClient } from '../../adapters/kube/object-client-interface.ts';
import { ETCD_BACKUP } from '../../api/custom-resource-kinds.ts';
import { ETCD_BACKUP_SCHEMA } from '../../api/generated/etcd-backup-schema.ts';
import type { EtcdBackupStatus } from '../../api/types/etcd-backup.ts';
import { pickValidFields } from '../../api/validation/validate-against-crd-schema.ts';

/** Returns the current status of an EtcdBackup. @throws Error if it cannot be read */
export async function readBackupStatus(
  api: Pick<RecordClient, 'read'>,
  { name, namespace }: ObjectName,
  signal: AbortSignal,
): Promise<EtcdBackupStatus> {
  const found = await api.read(ETCD_BACKUP, { name, namespace }, signal);
  if (found.kind !== 'done') {
    throw new Error(`failed to read the EtcdBackup ${name}: ${failureText(found)}`);
  }
  return pickValidFields(ETCD_BACKUP_SCHEMA, 'status', found.value['status']).fields as EtcdBackupStatus;
}
