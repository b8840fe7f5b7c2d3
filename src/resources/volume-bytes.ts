import { numberOf } from '../api/quantity.ts';
import type { EtcdClusterSpec } from '../api/types/etcd-cluster.ts';
import type { Quantity } from '../api/types/kubernetes.ts';
import { volumeSizeOf } from '../api/validation/storage-rules.ts';
import { LOG_AHEAD_BYTES, QUOTA_BYTES_DEFAULT, quotaFitting } from '../model/space-budget.ts';

/**
 * The size that the agent is told, in bytes: where its etcd has to get by with less than it would take by itself, and
 * where no file system says how large the volume is. Undefined elsewhere, so that the Pods of such a cluster stay as
 * they are. `volumeBytes` is what volumes have that still grow: members restart for a larger quota once all have room
 * for it.
 */
export function toldVolumeBytes(
  { storage, etcd, resources }: EtcdClusterSpec,
  volumeBytes?: number,
): number | undefined {
  const bytes = volumeBytes ?? bytesOf(volumeSizeOf(storage));
  if (storage?.medium === 'Ephemeral') {
    // Kubernetes evicts the Pod beyond either.
    return Math.min(bytes, bytesOf(resources?.limits?.['ephemeral-storage'] ?? bytes));
  }
  return quotaFitting(bytes) < bytesOf(etcd?.quotaBackendBytes ?? QUOTA_BYTES_DEFAULT) ? bytes : undefined;
}

/** The limit of the emptyDir: an etcd that was told `storage.size` keeps to it, and this is for what it cannot help. */
export function emptyDirLimitOf({ storage }: EtcdClusterSpec): string {
  return `${Math.ceil((bytesOf(volumeSizeOf(storage)) + LOG_AHEAD_BYTES) / MEBIBYTE)}Mi`;
}

const MEBIBYTE = 1024 ** 2;

/** A value that is no quantity keeps no rule, and no object is built of it. */
function bytesOf(quantity: Quantity): number {
  return Math.floor(numberOf(quantity) ?? 0);
}
