import type { BackupManifest } from '../../backup-catalog/manifest.ts';
import { findMember } from '../backup/query-snapshot-candidates.ts';
import { type ClusterAddress, openCluster } from '../job-runtime/connect-to-etcd-cluster.ts';

/**
 * Returns a sentence that describes the data that the cluster loses if it is restored to `revision`. An unreachable
 * cluster is not an error, because the outage might be the reason for the restore.
 */
export async function describeDataLoss(
  address: ClusterAddress,
  manifest: BackupManifest,
  revision: bigint,
  signal: AbortSignal,
): Promise<string> {
  using cluster = await openCluster(address);
  try {
    const { clientUrl, clusterId } = await findMember(cluster, cluster.clientUrls, signal);
    const current = await cluster.maintenance.revision(clientUrl, signal);
    if (current.kind === 'unknown' || clusterId !== manifest.cluster.id) {
      // Another restore has started a new revision sequence, so the revisions are not comparable.
      return 'The restore discards all later writes.';
    }
    const count = current.value - revision;
    return `The cluster is at revision ${current.value}, so the restore would discard ${count} ${count === 1n ? 'revision' : 'revisions'}.`;
  } catch (error) {
    signal.throwIfAborted();
    return `Could not determine how many revisions the restore would discard: ${error instanceof Error ? error.message : error}.`;
  }
}
