import type { ObservedCluster } from '../../../../resources/read/observed-cluster.ts';
import { freshStatus, isMember, leaderIdOf } from '../../members/member-health.ts';
import { firstReport } from '../../members/pod-report.ts';

/** The alarms that make every member reject writes, as they appear in etcd's status (3.5–3.7). */
const WRITE_BLOCKING_ALARM = /alarm:(NOSPACE|CORRUPT)/;

/**
 * Returns why etcd rejects writes although its members are serving, and what the leader's agent is doing about it.
 * Returns undefined if there is no such alarm.
 */
export function whyWritesAreRejected(observed: ObservedCluster): string | undefined {
  const errors = observed.pods.flatMap((pod) => freshStatus(observed, pod)?.etcd.errors ?? []);
  const alarm = errors
    .map((error) => WRITE_BLOCKING_ALARM.exec(error)?.[1])
    .find((name) => name !== undefined);
  if (alarm === undefined) {
    return undefined;
  }
  const leader = observed.pods.filter((pod) => isMember(observed, pod, leaderIdOf(observed)));
  return `etcd is rejecting writes because the ${alarm} alarm is active. ${firstReport(observed, leader) ?? ''}`.trimEnd();
}
