import * as v from 'valibot';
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
    spec,
  }: Pick<ResolvedSpec, 'spec' | 'names' | 'namespace' | 'ownerUid' | 'migrationOwnerUid' | 'version'>,
  name: string,
  component: Component = 'database',
  annotations?: Annotations,
): AppliedMetadata {
  const isManaged = ownerUid !== undefined;
  const second = migrationOwnerUid === undefined ? [] : [migrationOwnerReferenceOf(names, migrationOwnerUid)];
  const metadata: AppliedMetadata = {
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
  return withCommonMetadata(metadata, spec.commonMetadata);
}

type LabelsAndAnnotations = Pick<KubeMetadata, 'labels' | 'annotations'>;

/** Adds the `common` labels and annotations. The object's own entries take precedence. */
export function withCommonMetadata<T extends LabelsAndAnnotations>(
  own: T,
  common: LabelsAndAnnotations | undefined,
): T {
  const { labels, annotations } = common ?? {};
  return {
    ...own,
    ...(labels && { labels: { ...labels, ...own.labels } }),
    ...(annotations && { annotations: { ...annotations, ...own.annotations } }),
  };
}

const RESERVED_KEY = /^(etcd\.etcd\.io\/|app\.kubernetes\.io\/(name|instance|component|managed-by|version)$)/;

/** Returns why `commonMetadata` is invalid, as a clause that starts with that field, or undefined if it is valid. */
export function validateCommonMetadata(common: LabelsAndAnnotations | undefined): string | undefined {
  const key = Object.keys({ ...common?.labels, ...common?.annotations }).find((each) =>
    RESERVED_KEY.test(each),
  );
  return key && `commonMetadata cannot set ${key}, which the operator manages: remove it`;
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

const entriesSchema = v.exactOptional(v.record(v.string(), v.string()));
/** The common labels and annotations in the configuration of a Job that creates objects. */
export const commonMetadataSchema = v.object({ labels: entriesSchema, annotations: entriesSchema });
