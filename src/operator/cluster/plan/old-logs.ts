/**
 * Log entries that etcd 3.5 wrote: 3.7 crashes on them, and a start on 3.6 converts them. A member that went to 3.6
 * while others still ran 3.5 may have received such entries after its start, so it has to be started once more.
 */
import type { AgentStatus } from '../../../model/agent-status.ts';
import type { EtcdVersion } from '../../../model/etcd-version.ts';
import { CONVERTS_MINOR, UNREADABLE_SINCE_MINOR } from '../../../model/log-tail.ts';
import type { ObservedCluster, ObservedPod } from '../../../resources/read/observed-cluster.ts';
import { freshStatus } from '../members/member-health.ts';
import { membershipOf } from '../members/membership.ts';

type OldLogs = {
  /** Pods whose agent reports such entries in the log. */
  readonly old: readonly ObservedPod[];
  /**
   * Pods whose agent has not reported yet. Pods that Kubernetes cannot run are left out: for them, the version is
   * being corrected.
   */
  readonly unknown: readonly ObservedPod[];
};

/** The Pods that hold back the step from `running` to `wanted`. */
export function oldLogs(observed: ObservedCluster, running: EtcdVersion, wanted: EtcdVersion): OldLogs {
  if (running.minor > CONVERTS_MINOR || wanted.minor < UNREADABLE_SINCE_MINOR) {
    return { old: [], unknown: [] };
  }
  const { members, source } = membershipOf(observed);
  const listed = new Set(members.map(({ name }) => name));
  // A Pod that is no member joins as a new one, whatever is on its volume.
  const logs = observed.pods
    .filter(({ name }) => source === 'nobody' || listed.has(name))
    .map((pod) => ({ pod, status: freshStatus(observed, pod) }));
  return {
    old: logs.filter(({ status }) => status?.log === 'old').map(({ pod }) => pod),
    unknown: logs.filter((each) => isUnknown(each.pod, each.status)).map(({ pod }) => pod),
  };
}

function isUnknown({ ready, problem }: ObservedPod, status: AgentStatus | undefined): boolean {
  return status === undefined ? ready || problem === undefined : status.log === undefined && status.hasData;
}
