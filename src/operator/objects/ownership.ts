import type { KubeObject, LiveObject } from '../../adapters/kube/kube-object.ts';
import { ETCD_CLUSTER } from '../../api/custom-resource-kinds.ts';
import { CLUSTER_LABEL, isManagedForCluster } from '../../resources/labels.ts';

/** Returns whether the etcd chart created the object for the cluster with this name, and keeps it after an uninstall. */
export function isKeptByChart(object: Pick<LiveObject, 'metadata'>, cluster: string): boolean {
  const { labels = {}, annotations = {} } = object.metadata;
  const isKept = labels[CLUSTER_LABEL] === cluster && annotations['helm.sh/resource-policy'] === 'keep';
  return isKept && !isManagedForCluster(object, cluster);
}

/** Returns the UID of the EtcdCluster that owns the object, or undefined if there is none. */
export function ownerUidOf({ metadata }: Pick<KubeObject, 'metadata'>): string | undefined {
  return metadata.ownerReferences?.find(({ kind }) => kind === ETCD_CLUSTER.kind)?.uid;
}

/** Returns whether the owner is a different cluster from `uid`, such as a deleted cluster with the same name. */
export function isOwnedByOtherCluster(ownerUid: string | undefined, uid: string): boolean {
  return ownerUid !== undefined && ownerUid !== uid;
}
