import { valueOrRetry } from '../../adapters/kube/api-call-outcome.ts';
import type { KubeObject, LiveObject, OwnerReference } from '../../adapters/kube/kubernetes-models.ts';
import type { ObjectName, ObjectWriter, RemoveOptions } from '../../adapters/kube/object-client-interface.ts';
import type { ResourceType } from '../../adapters/kube/resource-type.ts';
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

/** The field manager of the objects that the operator applies. */
export const OPERATOR_FIELD_MANAGER = 'quorate';

export function controllerOf({ metadata }: Pick<KubeObject, 'metadata'>): OwnerReference | undefined {
  return metadata.ownerReferences?.find(({ controller }) => controller === true);
}

/**
 * Returns whether `live` belongs to the owner of `desired`, or to an earlier owner of the same kind and name. A backup
 * tool or an orphaning deletion removes the owner reference, but not the labels.
 */
export function hasSameOwner(live: KubeObject, desired: KubeObject): boolean {
  const [actual, owner] = [controllerOf(live), controllerOf(desired)];
  return actual === undefined
    ? isManagedForCluster(live, desired.metadata.labels?.[CLUSTER_LABEL] ?? '')
    : actual.apiVersion === owner?.apiVersion && actual.kind === owner.kind && actual.name === owner.name;
}

export function isOwnedBy({ metadata }: LiveObject, uid: string): boolean {
  return metadata.ownerReferences?.some((owner) => owner.uid === uid) === true;
}

/** Returns whether the owner is a different cluster from `uid`, such as a deleted cluster with the same name. */
export function isOwnedByOtherCluster(ownerUid: string | undefined, uid: string): boolean {
  return ownerUid !== undefined && ownerUid !== uid;
}

/** Deletes the object with this UID, unless it is gone or was replaced. @throws Error for other failures */
export async function deleteOrRetry(
  { writer }: { readonly writer: Pick<ObjectWriter, 'remove'> },
  type: ResourceType,
  { namespace, name, uid }: ObjectName & { readonly uid: string },
  signal: AbortSignal,
  options: Pick<RemoveOptions, 'propagation'> = {},
): Promise<void> {
  valueOrRetry(
    `${type.kind} ${name}`,
    await writer.remove(type, { namespace, name }, { uid, ...options }, signal),
  );
}
