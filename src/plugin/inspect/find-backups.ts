import { ETCD_BACKUP } from '../../api/custom-resource-kinds.ts';
import { type CachedBackup, readBackup } from '../../resources/read/parse-backup-resource.ts';
import { checkedApi } from '../checked-api.ts';
import type { Access } from '../connect-to-kubernetes.ts';

/**
 * Returns the EtcdBackups of the namespace.
 *
 * @throws CtlError if they cannot be listed
 */
export async function findBackups(access: Access, signal: AbortSignal): Promise<readonly CachedBackup[]> {
  return (await checkedApi(access, signal).list(ETCD_BACKUP, { namespace: access.namespace })).map(
    readBackup,
  );
}
