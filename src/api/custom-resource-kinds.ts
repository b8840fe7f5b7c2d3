/** The API version, kind and plural name of each custom resource. */

import type { KubeObject } from '../adapters/kube/kubernetes-models.ts';
import type { ResourceType } from '../adapters/kube/resource-type.ts';
import type { EtcdBackup } from './types/etcd-backup.ts';
import type { EtcdCluster } from './types/etcd-cluster.ts';
import type { EtcdRestore } from './types/etcd-restore.ts';

/** A custom resource before its fields are validated. */
export type UncheckedObject = KubeObject & { readonly spec?: unknown; readonly status?: unknown };

/** An apply sends only some of the fields. */
export type CustomObject<T extends EtcdCluster | EtcdBackup | EtcdRestore> = KubeObject & {
  readonly spec?: Partial<T['spec']>;
  readonly status?: Partial<T['status']>;
};

type CustomKind<T extends EtcdCluster | EtcdBackup | EtcdRestore> = ResourceType<CustomObject<T>> &
  Pick<T, 'apiVersion' | 'kind'>;

const apiVersion = 'etcd.etcd.io/v1alpha1';

export const ETCD_CLUSTER: CustomKind<EtcdCluster> = {
  apiVersion,
  kind: 'EtcdCluster',
  plural: 'etcdclusters',
};
export const ETCD_BACKUP: CustomKind<EtcdBackup> = { apiVersion, kind: 'EtcdBackup', plural: 'etcdbackups' };
export const ETCD_RESTORE: CustomKind<EtcdRestore> = {
  apiVersion,
  kind: 'EtcdRestore',
  plural: 'etcdrestores',
};
