import type { PodVolume } from '../adapters/kube/kubernetes-models.ts';
import { parseQuantity } from '../api/quantity.ts';
import type { EtcdClusterSpec } from '../api/types/etcd-cluster.ts';
import type { Quantity } from '../api/types/kubernetes.ts';
import { volumeSizeOf } from '../api/validation/storage-rules.ts';
import { LOG_AHEAD_BYTES, QUOTA_BYTES_DEFAULT, quotaFitting } from '../model/disk-space-budget.ts';
import { DATA_VOLUME } from './object-names.ts';
import { tlsVolumesOf } from './pod-tls-volumes.ts';
import type { ResolvedSpec } from './resolved-spec.ts';
import { migrationPartsOf } from './source-credentials.ts';
import { signingKeyPartsOf } from './token-signing-key.ts';

/** The name of the volume that contains the gate. */
export const GATE_VOLUME = 'gate';

/** The name of the volume with the agent's credentials for the API server. */
export const API_ACCESS_VOLUME = 'api-access';

/** The same lifetime as the tokens that Kubernetes mounts automatically. The kubelet renews a token after 80% of it. */
const TOKEN_SECONDS = 3607;

/** A pipe uses no file system space. The limit allows for other files that are moved out of the pipe's way. */
const GATE_SIZE_MAX = '1Mi';

export const gateVolume = {
  name: GATE_VOLUME,
  emptyDir: { medium: 'Memory', sizeLimit: GATE_SIZE_MAX },
} as const satisfies PodVolume;

/** The credentials that a Pod needs to access the API server as its ServiceAccount. */
export const apiAccess = {
  name: API_ACCESS_VOLUME,
  projected: {
    sources: [
      { serviceAccountToken: { path: 'token', expirationSeconds: TOKEN_SECONDS } },
      // This ConfigMap exists in every namespace since Kubernetes 1.20.
      { configMap: { name: 'kube-root-ca.crt', items: [{ key: 'ca.crt', path: 'ca.crt' }] } },
    ],
  },
} as const satisfies PodVolume;

/**
 * Returns the volumes in the Pod template. The persistent data volume is not included, because the StatefulSet adds
 * each Pod's PVC. The token is a separate volume, so that only the agent container mounts it.
 */
export function volumesOf(resolved: ResolvedSpec): readonly PodVolume[] {
  const { spec } = resolved;
  const common: readonly PodVolume[] = [
    gateVolume,
    apiAccess,
    ...tlsVolumesOf(resolved),
    ...signingKeyPartsOf(spec).volumes,
    ...migrationPartsOf(resolved).volumes,
  ];
  return spec.storage?.medium === 'Ephemeral'
    ? [{ name: DATA_VOLUME, emptyDir: { sizeLimit: emptyDirLimitOf(spec) } }, ...common]
    : common;
}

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
