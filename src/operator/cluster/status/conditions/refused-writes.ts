import type { ObservedCluster } from '../../../../resources/read/observed-cluster.ts';
import { freshStatus, isMember, leaderIdOf } from '../../members/member-health.ts';
import { firstReport } from '../../members/pod-report.ts';

/** The alarms for which every member refuses writes, as etcd spells them in its status (3.5–3.7). */
const REFUSING_ALARM = /alarm:(NOSPACE|CORRUPT)/;

/** Why etcd refuses writes although its members serve, and what the leader's agent does about it; else undefined. */
export function refusedWrites(observed: ObservedCluster): string | undefined {
  const errors = observed.pods.flatMap((pod) => freshStatus(observed, pod)?.etcd.errors ?? []);
  const alarm = errors.map((error) => REFUSING_ALARM.exec(error)?.[1]).find((name) => name !== undefined);
  if (alarm === undefined) {
    return undefined;
  }
  const leader = observed.pods.filter((pod) => isMember(observed, pod, leaderIdOf(observed)));
  return `etcd has raised the alarm ${alarm} and refuses writes. ${firstReport(observed, leader) ?? ''}`.trimEnd();
}
