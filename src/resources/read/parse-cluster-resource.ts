import type { LiveObject } from '../../adapters/kube/kubernetes-models.ts';
import { REVOKE_TAKEOVER_ANNOTATION } from '../../api/annotations.ts';
import type { UncheckedObject } from '../../api/custom-resource-kinds.ts';
import { ETCD_CLUSTER_SCHEMA } from '../../api/generated/etcd-cluster-schema.ts';
import type { Takeover } from '../../api/types/backup-catalog.ts';
import type { EtcdCluster } from '../../api/types/etcd-cluster.ts';
import { pickValidFields } from '../../api/validation/validate-against-crd-schema.ts';
import type { TypedCluster } from './observed-cluster.ts';

/**
 * Reads an EtcdCluster from the API server's representation. The returned fields always have the correct types, even if
 * no schema validated them: invalid fields are omitted, and the first invalid spec field is recorded in `fault`. The
 * validation rules catch values that have the correct type but are invalid, before any object is built.
 * Managed fields are dropped, because they are unused and as large as the rest of the object.
 */
export function readCluster({ metadata, spec = {}, status }: LiveObject<UncheckedObject>): TypedCluster {
  const { managedFields: _, ...trimmedMetadata } = metadata;
  const validSpec = pickValidFields(ETCD_CLUSTER_SCHEMA, 'spec', spec);
  const validStatus = pickValidFields(ETCD_CLUSTER_SCHEMA, 'status', status);
  return {
    apiVersion: 'etcd.etcd.io/v1alpha1',
    kind: 'EtcdCluster',
    metadata: trimmedMetadata as EtcdCluster['metadata'],
    spec: validSpec.fields as EtcdCluster['spec'],
    ...(status === undefined ? {} : { status: validStatus.fields as NonNullable<EtcdCluster['status']> }),
    fault: validSpec.fault,
  };
}

/** A revocation cancels all takeover marks up to its time. */
export function isRevoked({ metadata }: TypedCluster, { time }: Takeover): boolean {
  return Date.parse(metadata.annotations?.[REVOKE_TAKEOVER_ANNOTATION] ?? '') >= Date.parse(time);
}
