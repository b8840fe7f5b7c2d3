import type { LocalCluster } from '../local/local-cluster.ts';
import { LocalClusterError } from '../local/local-cluster-error.ts';

/**
 * Kills the etcd processes of these members, because a graceful stop takes a leader up to five seconds. Processes that
 * have already exited are ignored.
 */
export function killEtcds(cluster: Pick<LocalCluster, 'killContainer'>, ordinals: Iterable<number>): void {
  for (const ordinal of ordinals) {
    try {
      cluster.killContainer(ordinal, 'etcd', 'SIGKILL');
    } catch (error) {
      if (!(error instanceof LocalClusterError)) {
        throw error;
      }
    }
  }
}
