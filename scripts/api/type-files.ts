/** Lists the files in `src/api/types` that define the API. */

/** The files whose types users can import. */
export const API_FILES = [
  'etcd-cluster',
  'etcd-options-spec',
  'client-service-spec',
  'connection-secret-spec',
  'pod-template-spec',
  'storage-spec',
  'security-spec',
  'jwt-spec',
  'migration',
  'cluster-status',
  'etcd-backup',
  'etcd-restore',
] as const;

/** The files with the supporting types that `API_FILES` refer to. */
export const PART_FILES = [
  'backup-store',
  'backup-catalog',
  'job-pod-template',
  'kubernetes',
  'times',
] as const;
