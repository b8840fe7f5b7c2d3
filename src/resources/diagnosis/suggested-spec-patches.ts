/** Computes the spec patches that fix common problems. */

import { parseQuantity } from '../../api/quantity.ts';
import type { EtcdClusterSpec } from '../../api/types/etcd-cluster.ts';
import { volumeSizeOf } from '../../api/validation/storage-rules.ts';
import { QUOTA_BYTES_DEFAULT, quotaFitting } from '../../model/disk-space-budget.ts';
import { etcdResourcesOf } from '../container-resources.ts';

const MEBIBYTE = 1024 ** 2;
const GIBIBYTE = 1024 ** 3;

/** Returns the memory limit of the etcd container in bytes, or undefined if there is no limit. */
export function memoryLimitOf({ resources }: Pick<EtcdClusterSpec, 'resources'>): number | undefined {
  return parseQuantity(etcdResourcesOf(resources).limits?.['memory'] ?? '');
}

/**
 * Returns a patch that sets the memory limit to twice the current limit or database size, and at least to the default.
 */
export function moreMemoryPatch(spec: EtcdClusterSpec, databaseBytes = 0): EtcdClusterSpec {
  const { requests, limits } = etcdResourcesOf(spec.resources);
  const defaults = memoryLimitOf({}) ?? GIBIBYTE;
  const bytes = Math.max(memoryLimitOf(spec) ?? defaults, databaseBytes);
  const memory = `${Math.ceil(Math.max(2 * bytes, defaults) / MEBIBYTE)}Mi`;
  return { resources: { ...(requests === undefined ? {} : { requests }), limits: { ...limits, memory } } };
}

/**
 * Returns the database size in bytes at which etcd rejects writes: the spec's quota, or less if the volume is too
 * small.
 */
export function quotaBytesOf({ storage, etcd }: EtcdClusterSpec): number {
  const configured = parseQuantity(etcd?.quotaBackendBytes ?? QUOTA_BYTES_DEFAULT) ?? QUOTA_BYTES_DEFAULT;
  return Math.min(configured, quotaFitting(parseQuantity(volumeSizeOf(storage)) ?? 0));
}

/** Returns a patch that doubles the quota and expands the volume if necessary. Volumes never shrink. */
export function moreSpacePatch(spec: EtcdClusterSpec): EtcdClusterSpec {
  const volumeBytes = parseQuantity(volumeSizeOf(spec.storage)) ?? 0;
  const quotaBytes = 2 * quotaBytesOf(spec);
  let size = Math.ceil(volumeBytes / GIBIBYTE);
  while (quotaFitting(size * GIBIBYTE) < quotaBytes) {
    size++;
  }
  return {
    etcd: { quotaBackendBytes: `${Math.floor(quotaBytes / MEBIBYTE)}Mi` },
    ...(size * GIBIBYTE > volumeBytes ? { storage: { size: `${size}Gi` } } : {}),
  };
}

/**
 * Returns a patch that resets etcd's resource requests to the defaults, or undefined if they do not exceed the
 * defaults.
 */
export function defaultRequestsPatch({ resources }: EtcdClusterSpec): EtcdClusterSpec | undefined {
  const defaults = etcdResourcesOf(undefined).requests ?? {};
  const current = etcdResourcesOf(resources).requests ?? {};
  const isMore = Object.entries(defaults).some(
    ([name, quantity]) => (parseQuantity(current[name] ?? 0) ?? 0) > (parseQuantity(quantity) ?? 0),
  );
  return isMore ? { resources: { requests: defaults } } : undefined;
}

/** Returns a patch that expands the volumes by `extraBytes`, or doubles them if that amount is unknown. */
export function largerVolumePatch(
  { storage }: EtcdClusterSpec,
  extraBytes: number | undefined,
): EtcdClusterSpec {
  const volumeBytes = parseQuantity(volumeSizeOf(storage)) ?? 0;
  return { storage: { size: `${Math.ceil((volumeBytes + (extraBytes ?? volumeBytes)) / GIBIBYTE)}Gi` } };
}

/** Enables automatic compaction. */
export const COMPACTION_PATCH = { etcd: { autoCompactionMode: 'periodic', autoCompactionRetention: '1h' } };
