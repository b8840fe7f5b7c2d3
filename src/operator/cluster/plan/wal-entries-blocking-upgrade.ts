/**
 * Finds WAL entries that etcd 3.5 wrote. etcd 3.7 crashes on them, and a start on 3.6 converts them. A member that was
 * upgraded to 3.6 while others still ran 3.5 may have received such entries after its start, so it must be restarted
 * once more.
 */

import { membershipOf } from '../../../cluster/members/last-known-member-list.ts';
import { freshStatus } from '../../../cluster/members/member-health.ts';
import type { AgentStatus } from '../../../model/agent-status.ts';
import type { EtcdVersion } from '../../../model/etcd-version.ts';
import { CONVERTS_MINOR, UNREADABLE_SINCE_MINOR } from '../../../model/wal-v2-entry-scan-result.ts';
import type { ObservedCluster, ObservedPod } from '../../../resources/read/observed-cluster.ts';

type OldWalEntries = {
  /** Pods whose agent reports such entries in the WAL. */
  readonly old: readonly ObservedPod[];
  /**
   * Pods whose agent has not reported yet. Pods that Kubernetes cannot run are excluded, because the version change is
   * meant to fix them.
   */
  readonly unknown: readonly ObservedPod[];
};

/** Returns the Pods that block the upgrade from `running` to `desired`. */
export function findOldWalEntries(
  observed: ObservedCluster,
  running: EtcdVersion,
  desired: EtcdVersion,
): OldWalEntries {
  if (running.minor > CONVERTS_MINOR || desired.minor < UNREADABLE_SINCE_MINOR) {
    return { old: [], unknown: [] };
  }
  const { members, source } = membershipOf(observed);
  const listed = new Set(members.map(({ name }) => name));
  // A Pod that is not a member joins as a new member, regardless of what its volume holds.
  const logs = observed.pods
    .filter(({ name }) => source === 'none' || listed.has(name))
    .map((pod) => ({ pod, status: freshStatus(observed, pod) }));
  return {
    old: logs.filter(({ status }) => status?.log === 'old').map(({ pod }) => pod),
    unknown: logs.filter((each) => isUnknown(each.pod, each.status)).map(({ pod }) => pod),
  };
}

function isUnknown({ ready, problem }: ObservedPod, status: AgentStatus | undefined): boolean {
  return status === undefined ? ready || problem === undefined : status.log === undefined && status.hasData;
}
