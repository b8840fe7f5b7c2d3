/**
 * The single table of all validation rules. The CRDs, the admission policy, the webhook, the operator's status checks
 * and the documentation are all derived from it.
 */

import type { EtcdBackupSpec } from '../types/etcd-backup.ts';
import type { EtcdClusterSpec } from '../types/etcd-cluster.ts';
import type { EtcdRestoreSpec } from '../types/etcd-restore.ts';
import { BACKUP_RULES, BACKUP_TRANSITIONS } from './backup-rules.ts';
import { CLUSTER_REQUEST_RULES } from './cluster-admission-rules.ts';
import { CLUSTER_RULES, CLUSTER_TRANSITIONS } from './cluster-rules.ts';
import type { KindRules } from './evaluate-admission-rules.ts';
import { RESTORE_RULES, RESTORE_TRANSITIONS } from './restore-rules.ts';

export type KindName = 'EtcdCluster' | 'EtcdBackup' | 'EtcdRestore';

export const KIND_RULES: {
  readonly EtcdCluster: KindRules<EtcdClusterSpec>;
  readonly EtcdBackup: KindRules<EtcdBackupSpec>;
  readonly EtcdRestore: KindRules<EtcdRestoreSpec>;
} = {
  EtcdCluster: { rules: CLUSTER_RULES, transitions: CLUSTER_TRANSITIONS, requests: CLUSTER_REQUEST_RULES },
  EtcdBackup: { rules: BACKUP_RULES, transitions: BACKUP_TRANSITIONS, requests: [] },
  EtcdRestore: { rules: RESTORE_RULES, transitions: RESTORE_TRANSITIONS, requests: [] },
};
