import type { LiveObject } from '../../adapters/kube/kube-object.ts';
import { ETCD_CLUSTER_SCHEMA } from '../../api/generated/etcd-cluster-schema.ts';
import type { EtcdCluster } from '../../api/types/etcd-cluster.ts';
import { fittingFields } from '../../api/validation/object-schema.ts';
import type { TypedCluster } from './observed-cluster.ts';

/**
 * An EtcdCluster as the API server has it. Its fields always have the right types, even where no schema has checked
 * them: others are left out, and for the spec the first of them is noted in `fault`. Values that have the right type
 * and make no sense are found by the rules, before anything is built. Managed fields are dropped, since they are as
 * large as the rest and not used.
 */
export function readCluster({ metadata, spec = {}, status }: LiveObject): TypedCluster {
  const { managedFields: _, ...known } = metadata as typeof metadata & { managedFields?: unknown };
  const wanted = fittingFields(ETCD_CLUSTER_SCHEMA, 'spec', spec);
  const told = fittingFields(ETCD_CLUSTER_SCHEMA, 'status', status);
  return {
    apiVersion: 'etcd.etcd.io/v1alpha1',
    kind: 'EtcdCluster',
    metadata: known,
    spec: wanted.fields as EtcdCluster['spec'],
    ...(status === undefined ? {} : { status: told.fields as NonNullable<EtcdCluster['status']> }),
    ...(wanted.fault === undefined ? {} : { fault: wanted.fault }),
  };
}
