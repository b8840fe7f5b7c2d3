/** The API version, kind and plural name of each custom resource. */
const apiVersion = 'etcd.etcd.io/v1alpha1';

export const ETCD_CLUSTER = { apiVersion, kind: 'EtcdCluster', plural: 'etcdclusters' } as const;
export const ETCD_BACKUP = { apiVersion, kind: 'EtcdBackup', plural: 'etcdbackups' } as const;
export const ETCD_RESTORE = { apiVersion, kind: 'EtcdRestore', plural: 'etcdrestores' } as const;
