/** Checks a prepared data directory before it is offered to a cluster. */

import type { EtcdId } from '../../model/member.ts';
import { isAuthEnabledIn } from './read-offline-cluster-metadata.ts';
import { readWal } from './read-wal-member-identity.ts';

class NeedsTlsError extends Error {
  readonly code = 'BACKUP_NEEDS_TLS';
}

/**
 * Returns the cluster ID of the data. Agents authenticate only with certificates, so a cluster without TLS could never
 * use data that has authentication enabled.
 */
export async function checkRestoredDataDirectory(
  dataDirectory: string,
  isSecure: boolean,
  signal: AbortSignal,
): Promise<EtcdId> {
  if (!isSecure && (await isAuthEnabledIn(dataDirectory))) {
    throw new NeedsTlsError(
      'the data has authentication enabled, which the agents can use only with certificates; restore it into a cluster that has TLS enabled, or that has authentication enabled with security.auth.allowPlainText',
    );
  }
  const wal = await readWal(dataDirectory, signal);
  if (wal.kind !== 'present') {
    throw new Error(`the restored data in ${dataDirectory} has no readable WAL`);
  }
  return wal.clusterId;
}
