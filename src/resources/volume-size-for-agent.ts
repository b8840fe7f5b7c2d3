import { parseQuantity } from '../api/quantity.ts';
import type { EtcdClusterSpec } from '../api/types/etcd-cluster.ts';
import type { Quantity } from '../api/types/kubernetes.ts';
import { volumeSizeOf } from '../api/validation/storage-rules.ts';
import { LOG_AHEAD_BYTES, QUOTA_BYTES_DEFAULT, quotaFitting } from '../model/disk-space-budget.ts';

/**
 * Returns the volume size to pass to the agent, in bytes. It is needed only if the volume is too small for etcd's
 * quota, or if the file system does not report the volume's size. Otherwise it is undefined, so that the Pod template
 * does not change. `volumeBytes` is the current size of volumes that are still expanding: members restart with a larger
 * quota only after all volumes are large enough.
 */
export function agentVolumeBytes(
  { storage, etcd, resources }: EtcdClusterSpec,
  volumeBytes?: number,
): number | undefined {
  const bytes = volumeBytes ?? bytesOf(volumeSizeOf(storage));
  if (storage?.medium === 'Ephemeral') {
    // Kubernetes evicts the Pod if it exceeds either limit.
    return Math.min(bytes, bytesOf(resources?.limits?.['ephemeral-storage'] ?? bytes));
  }
  return quotaFitting(bytes) < bytesOf(etcd?.quotaBackendBytes ?? QUOTA_BYTES_DEFAULT) ? bytes : undefined;
}

/** Returns the size limit of the emptyDir. etcd normally stays within `storage.size`; the margin is for WAL growth. */
export function emptyDirLimitOf({ storage }: EtcdClusterSpec): string {
  return `${Math.ceil((bytesOf(volumeSizeOf(storage)) + LOG_AHEAD_BYTES) / MEBIBYTE)}Mi`;
}

const MEBIBYTE = 1024 ** 2;

/** Converts a quantity to bytes. An invalid quantity fails validation, so no object is ever built from it. */
function bytesOf(quantity: Quantity): number {
  return Math.floor(parseQuantity(quantity) ?? 0);
}
