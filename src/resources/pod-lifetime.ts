import type { EtcdClusterSpec } from '../api/types/etcd-cluster.ts';

/** The default in the schema. Most of it is for a member that leaves but has to wait until the others can do without it. */
const GRACE_SECONDS_DEFAULT = 60;

/** Seconds a Pod has to stop. */
export function gracePeriodSecondsOf(spec: EtcdClusterSpec): number {
  return spec.podTemplate?.terminationGracePeriodSeconds ?? GRACE_SECONDS_DEFAULT;
}

/**
 * Ephemeral data is deleted with its Pod, so for a restore the agent must stop etcd inside the running Pod. That needs a
 * shared process namespace, which the owner of the cluster can decline.
 */
export function stopsEtcdInPlace({ spec }: { readonly spec: EtcdClusterSpec }): boolean {
  const shared = spec.podTemplate?.spec?.['shareProcessNamespace'];
  return spec.storage?.medium === 'Ephemeral' && (shared === undefined || shared === true);
}
