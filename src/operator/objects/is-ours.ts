import type { KubeObject, LiveObject } from '../../adapters/kube/kube-object.ts';
import { ETCD_CLUSTER } from '../../api/own-kinds.ts';
import { CLUSTER_LABEL, MANAGED_BY } from '../../resources/labels.ts';

/** Whether an object was made for the cluster of this name by an operator of ours. */
export function isOurs(
  { metadata: { labels = {} } }: Pick<LiveObject, 'metadata'>,
  cluster: string,
): boolean {
  return labels[CLUSTER_LABEL] === cluster && labels['app.kubernetes.io/managed-by'] === MANAGED_BY;
}

/** UID of the EtcdCluster that owns an object; undefined if none does. */
export function ownerUidOf({ metadata }: Pick<KubeObject, 'metadata'>): string | undefined {
  return metadata.ownerReferences?.find(({ kind }) => kind === ETCD_CLUSTER.kind)?.uid;
}

/** Whether an object's owner is another cluster than that of `uid`, such as a deleted one of the same name. */
export function isOfAnother(ownerUid: string | undefined, uid: string): boolean {
  return ownerUid !== undefined && ownerUid !== uid;
}
