import { ETCD_BACKUP } from '../../api/custom-resource-kinds.ts';
import { type CachedBackup, readBackup } from '../../resources/read/parse-backup-resource.ts';
import type { Access } from '../connect-to-kubernetes.ts';
import { explainFailure } from '../explain-failure.ts';
import { listAll } from './list-all.ts';

/**
 * Returns the EtcdBackups of the namespace.
 *
 * @throws CtlError if they cannot be listed
 */
export async function findBackups(access: Access, signal: AbortSignal): Promise<readonly CachedBackup[]> {
  const listed = await listAll(access.api, ETCD_BACKUP, { namespace: access.namespace }, signal);
  if (listed.kind !== 'done') {
    throw await explainFailure(access, { verb: 'list', type: ETCD_BACKUP }, listed, signal);
  }
  return listed.value.map(readBackup);
}
