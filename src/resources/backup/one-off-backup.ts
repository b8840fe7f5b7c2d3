/** Builds one-time backups that use the settings of an existing EtcdBackup. */

import type { EtcdBackupSpec } from '../../api/types/etcd-backup.ts';
import type { CachedBackup } from '../read/parse-backup-resource.ts';
import { podSettingsOf, storeOf } from './pod-cloud-identity.ts';
import { nameEndingWith } from './run-name.ts';

/** Returns the spec of a one-time backup with the store, encryption and Pod settings of `model`. */
export function oneOffBackupSpec(
  model: Pick<CachedBackup, 'name' | 'spec'>,
  clusterName: string,
): EtcdBackupSpec {
  const { compression, encryption, includeSecrets, rateLimit, resources } = model.spec;
  const present = Object.entries({ compression, encryption, includeSecrets, rateLimit, resources }).filter(
    ([, value]) => value !== undefined,
  );
  return { clusterName, ...storeOf(model.spec), ...Object.fromEntries(present), ...podSettingsOf(model) };
}

/** Returns the name of a safety backup or final backup, such as `demo-before-3-7-g4`. */
export function safetyBackupName(cluster: string, operationId: string): string {
  return nameEndingWith(cluster, `-${operationId}`);
}
