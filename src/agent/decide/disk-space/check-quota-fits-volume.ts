import type { MemberView } from '../../../model/agent-observed-state.ts';
import { fitOptionsToVolume, type QuotaInputs, quotaFitting } from '../../../model/disk-space-budget.ts';
import { DEFAULT_ETCD_OPTIONS, type EtcdOptions } from '../../../model/etcd-options.ts';
import { fitOptionsToMemory } from '../../../model/memory-budget.ts';
import { markerOf } from '../startup/volume-data-ownership.ts';

/**
 * Returns the size of the volume and of the database that it must hold: the member's own, or the database that a
 * joining member receives. Returns undefined if the file system does not report its size.
 */
export function quotaInputsOf(view: MemberView): QuotaInputs | undefined {
  const space = view.volume.kind === 'readable' ? view.volume.space : undefined;
  if (space === undefined || space.databaseBytes > 0) {
    return space && { ...space, quotaBytes: markerOf(view)?.quotaBytes };
  }
  const databases = [...view.voterStatuses.values()].map(({ dbSizeBytes }) => dbSizeBytes);
  return { ...space, databaseBytes: Math.max(0, ...databases), quotaBytes: quotaOfOthers(view) };
}

/**
 * Returns the largest quota of the other members: infinity if one has the desired quota, or undefined if none responds.
 */
function quotaOfOthers({ siblings }: MemberView): number | undefined {
  const quotas = siblings.flatMap(({ agent }) =>
    agent.kind === 'answers' && agent.hasData ? [agent.room?.quotaBytes ?? Number.POSITIVE_INFINITY] : [],
  );
  return quotas.length === 0 ? undefined : Math.max(...quotas);
}

/** Returns whether the desired quota does not fit on the volume. The current database size then matters. */
export function isQuotaTooLarge({ volume, self }: MemberView): boolean {
  const space = volume.kind === 'readable' ? volume.space : undefined;
  return space !== undefined && quotaFitting(space.sizeBytes) < self.quotaBytes;
}

/** Returns the user's etcd options, limited to what the memory and the volume can hold. */
export function effectiveOptionsOf(
  view: MemberView,
  desired = view.self.etcdOptions ?? DEFAULT_ETCD_OPTIONS,
): EtcdOptions {
  const { memoryBytes, etcdVersion } = view.self;
  const space = quotaInputsOf(view);
  const options = fitOptionsToMemory(memoryBytes, desired, etcdVersion);
  return space === undefined ? options : fitOptionsToVolume(space, options, etcdVersion.minor);
}
