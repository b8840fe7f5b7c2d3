import { formatEtcdVersion } from '../../src/model/etcd-version.ts';
import { describeFault } from './fault.ts';
import type { Plan } from './plan.ts';

/** Formats a plan for humans: the cluster, followed by one line for each fault. */
export function describePlan(plan: Plan): string {
  const { version, replicas, writeWeight, writeEveryMs, guardsDisks, foreignOrdinal, unmanaged, userChoice } =
    plan;
  const foreign = foreignOrdinal === undefined ? '' : `, foreign data on ordinal ${foreignOrdinal}`;
  const old =
    unmanaged === undefined
      ? ''
      : `, unmanaged etcd data at ${unmanaged.place} on ordinal ${unmanaged.ordinal} (${unmanaged.record})`;
  const user = userChoice === undefined ? '' : `, a user who would ${userChoice} old data`;
  const disks = guardsDisks ? 'one disk at a time' : 'any number of disks';
  return [
    `world ${plan.seed}: etcd ${formatEtcdVersion(version)}, ${replicas} replicas, a write of ${writeWeight} every ${writeEveryMs} ms, ${disks}${foreign}${old}${user}`,
    ...plan.faults.map(describeFault),
    `${(plan.healAtMs / 1_000).toFixed(2).padStart(7)} s  all faults end, scaled to ${plan.lastReplicas}`,
  ].join('\n');
}
