import type { EtcdClusterSpec } from '../api/types/etcd-cluster.ts';

/** The schema default. Most of this time is for a departing member that must wait until it can be removed safely. */
const GRACE_SECONDS_DEFAULT = 60;

/** Returns the termination grace period of the member Pods, in seconds. */
export function gracePeriodSecondsOf(spec: EtcdClusterSpec): number {
  return spec.podTemplate?.terminationGracePeriodSeconds ?? GRACE_SECONDS_DEFAULT;
}

/**
 * Returns whether the agent can stop etcd inside the running Pod. A restore needs this for Ephemeral storage, because
 * the data is deleted with the Pod. It requires a shared process namespace, which the user can disable.
 */
export function stopsEtcdInPlace({ spec }: { readonly spec: EtcdClusterSpec }): boolean {
  const shared = spec.podTemplate?.spec?.['shareProcessNamespace'];
  return spec.storage?.medium === 'Ephemeral' && (shared === undefined || shared === true);
}
