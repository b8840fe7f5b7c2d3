import type { KubeMetadata, OwnerReference } from '../adapters/kube/kubernetes-models.ts';
import type { Annotations } from '../api/types/kubernetes.ts';
import type { AppliedMetadata } from './applied-object-types.ts';
import { type Component, labelsOf } from './labels.ts';
import type { ResolvedSpec } from './resolved-spec.ts';

/** Returns the metadata of the object `name`: its labels, namespace and owner. */
export function objectMetadata(
  {
    names,
    namespace,
    ownerUid,
    migrationOwnerUid,
    version,
  }: Pick<ResolvedSpec, 'names' | 'namespace' | 'ownerUid' | 'migrationOwnerUid' | 'version'>,
  name: string,
  component: Component = 'database',
  annotations?: Annotations,
): AppliedMetadata {
  const isManaged = ownerUid !== undefined;
  const second = migrationOwnerUid === undefined ? [] : [migrationOwnerReferenceOf(names, migrationOwnerUid)];
  return {
    name,
    ...(namespace === undefined ? {} : ({ namespace } satisfies Partial<KubeMetadata>)),
    labels: labelsOf({ name: names.cluster, version, isManaged }, component),
    ...(annotations === undefined ? {} : ({ annotations } satisfies Partial<KubeMetadata>)),
    ...(isManaged
      ? ({
          ownerReferences: [ownerReferenceOf(names.cluster, ownerUid), ...second],
        } satisfies Partial<KubeMetadata>)
      : {}),
  };
}

/**
 * Returns an owner reference to an EtcdCluster. Setting `blockOwnerDeletion` requires permission to update the owner's
 * finalizers (admission plugin OwnerReferencesPermissionEnforcement).
 */
export function ownerReferenceOf(name: string, uid: string): OwnerReference {
  return {
    apiVersion: 'etcd.etcd.io/v1alpha1',
    kind: 'EtcdCluster',
    name,
    uid,
    controller: true,
    blockOwnerDeletion: true,
  };
}

export function migrationOwnerReferenceOf(
  { migrationOwner: name }: ResolvedSpec['names'],
  uid: string,
): OwnerReference {
  return { apiVersion: 'v1', kind: 'ConfigMap', name, uid, controller: false, blockOwnerDeletion: false };
}
