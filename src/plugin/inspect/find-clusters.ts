/** Finds EtcdClusters and their EtcdBackups. */

import { POD } from '../../adapters/kube/resource-type.ts';
import { ETCD_BACKUP, ETCD_CLUSTER } from '../../api/custom-resource-kinds.ts';
import { CLUSTER_LABEL } from '../../resources/labels.ts';
import { type CachedBackup, readBackup } from '../../resources/read/parse-backup-resource.ts';
import type { CommandContext } from '../checked-api.ts';
import { checkedApi, tryList } from '../checked-api.ts';
import { PluginError } from '../plugin-error.ts';
import type { InspectedCluster } from './observed-cluster-state.ts';
import { readInspectedCluster } from './parse-cluster-and-pods.ts';
import { nearestName } from './resolve-names.ts';

/**
 * Returns the clusters of one namespace, or of all namespaces.
 *
 * @throws PluginError if they cannot be listed
 */
export async function findClusters(
  context: CommandContext,
  namespace: string | undefined,
): Promise<readonly InspectedCluster[]> {
  const [clusters, pods] = await Promise.all([
    checkedApi(context).list(ETCD_CLUSTER, { namespace }),
    tryList(context, POD, { namespace, labelSelector: CLUSTER_LABEL }),
  ]);
  return clusters.map((each) => readInspectedCluster(each, pods));
}

/**
 * Returns the named cluster in the current namespace.
 *
 * @throws PluginError if clusters cannot be listed, or the cluster does not exist
 */
export async function findClusterByName(context: CommandContext, name: string): Promise<InspectedCluster> {
  const clusters = await findClusters(context, context.namespace);
  const names = clusters.map(({ cluster }) => cluster.metadata.name);
  const found = clusters[names.indexOf(name)];
  if (found === undefined) {
    throw clusterNotFoundError(context, name, names);
  }
  return found;
}

/** Returns the error for a cluster that does not exist, with a suggestion from the existing `names`. */
export function clusterNotFoundError(
  { namespace }: CommandContext,
  name: string,
  names: readonly string[],
): PluginError {
  const near = nearestName(name, names);
  const others =
    names.length === 0
      ? 'The namespace has no clusters; to search all namespaces, run `kubectl get etcd --all-namespaces`'
      : `Available clusters: ${names.slice(0, NAMES_MAX).join(', ')}${names.length > NAMES_MAX ? ', …' : ''}`;
  const hint = near === undefined ? others : `Did you mean ${near}?`;
  return new PluginError(
    'CLUSTER_MISSING',
    `EtcdCluster "${name}" was not found in namespace ${namespace}. ${hint}${hint.endsWith('?') ? '' : '.'}`,
  );
}

/** The number of names that fit on one line. */
const NAMES_MAX = 8;

/**
 * Returns the EtcdBackups of the namespace.
 *
 * @throws PluginError if they cannot be listed
 */
export async function findBackups(context: CommandContext): Promise<readonly CachedBackup[]> {
  return (await checkedApi(context).list(ETCD_BACKUP, { namespace: context.namespace })).map(readBackup);
}
