import type { BackupManifest } from '../../catalog/manifest.ts';
import { findMember } from '../backup/find-member.ts';
import { type ClusterPlace, openCluster } from '../job/open-cluster.ts';

/**
 * What a cluster has that it loses by going back to `revision`, as a sentence. One that nobody can ask, perhaps the reason for
 * the restore, is no reason to stop.
 */
export async function whatIsLost(
  place: ClusterPlace,
  manifest: BackupManifest,
  revision: bigint,
  signal: AbortSignal,
): Promise<string> {
  const cluster = await openCluster(place);
  try {
    const { clientUrl, clusterId } = await findMember(cluster, cluster.clientUrls, signal);
    const now = await cluster.maintenance.revision(clientUrl, signal);
    if (now.kind === 'unknown' || clusterId !== manifest.cluster.id) {
      // After another restore revisions have begun anew, and cannot be compared.
      return 'All that was written since is given up.';
    }
    const count = now.value - revision;
    return `The cluster is at revision ${now.value}: ${count} ${count === 1n ? 'revision' : 'revisions'} since then would be given up.`;
  } catch (error) {
    signal.throwIfAborted();
    return `What would be given up cannot be told: ${error instanceof Error ? error.message : error}.`;
  } finally {
    cluster.close();
  }
}
