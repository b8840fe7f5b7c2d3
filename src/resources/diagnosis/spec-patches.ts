/** Changes of a spec that end a trouble, as patches that work as typed. */

import { numberOf } from '../../api/quantity.ts';
import type { EtcdClusterSpec } from '../../api/types/etcd-cluster.ts';
import { volumeSizeOf } from '../../api/validation/storage-rules.ts';
import { QUOTA_BYTES_DEFAULT, quotaFitting } from '../../model/space-budget.ts';
import { etcdResourcesOf } from '../container-resources.ts';

const MEBIBYTE = 1024 ** 2;
const GIBIBYTE = 1024 ** 3;

/** What etcd's container may take, in bytes; undefined where it has no limit. */
export function memoryLimitOf({ resources }: Pick<EtcdClusterSpec, 'resources'>): number | undefined {
  return numberOf(etcdResourcesOf(resources).limits?.['memory'] ?? '');
}

/** Twice the memory that etcd may take now, or twice its database, and no less than where nobody says how much. */
export function moreMemory(spec: EtcdClusterSpec, databaseBytes = 0): object {
  const { requests, limits } = etcdResourcesOf(spec.resources);
  const usual = memoryLimitOf({}) ?? GIBIBYTE;
  const bytes = Math.max(memoryLimitOf(spec) ?? usual, databaseBytes);
  const memory = `${Math.ceil(Math.max(2 * bytes, usual) / MEBIBYTE)}Mi`;
  return { resources: { ...(requests === undefined ? {} : { requests }), limits: { ...limits, memory } } };
}

/** The size at which etcd refuses writes, in bytes: what the spec asks for, or less where the volume does not hold it. */
export function quotaBytesOf({ storage, etcd }: EtcdClusterSpec): number {
  const wanted = numberOf(etcd?.quotaBackendBytes ?? QUOTA_BYTES_DEFAULT) ?? QUOTA_BYTES_DEFAULT;
  return Math.min(wanted, quotaFitting(numberOf(volumeSizeOf(storage)) ?? 0));
}

/** Twice the database that etcd may have now, on a volume that holds it. Volumes never shrink. */
export function moreSpace(spec: EtcdClusterSpec): object {
  const volumeBytes = numberOf(volumeSizeOf(spec.storage)) ?? 0;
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

/** What etcd asks of a node unless it is told otherwise; undefined where it asks for no more now. */
export function fewerRequests({ resources }: EtcdClusterSpec): object | undefined {
  const usual = etcdResourcesOf(undefined).requests ?? {};
  const asked = etcdResourcesOf(resources).requests ?? {};
  const isMore = Object.entries(usual).some(
    ([name, quantity]) => (numberOf(asked[name] ?? 0) ?? 0) > (numberOf(quantity) ?? 0),
  );
  return isMore ? { resources: { requests: usual } } : undefined;
}

/** Returns a patch that expands the volumes by `extraBytes`, or doubles them if that amount is unknown. */
export function largerVolume({ storage }: EtcdClusterSpec, extraBytes: number | undefined): object {
  const volumeBytes = numberOf(volumeSizeOf(storage)) ?? 0;
  return { storage: { size: `${Math.ceil((volumeBytes + (extraBytes ?? volumeBytes)) / GIBIBYTE)}Gi` } };
}
