import type { MemberStatus } from '../../../src/api/types/cluster-status.ts';
import type { EtcdCluster } from '../../../src/api/types/etcd-cluster.ts';
import type { PodView } from './pod-view.ts';

export type DesiredState = {
  readonly size: number;
  /** A version such as `v3.6.16`. If omitted, any version matches. */
  readonly version?: string | undefined;
};

/** The conditions of a healthy cluster that is running or hibernated. */
const RUNNING = {
  Available: 'True',
  Ready: 'True',
  Progressing: 'False',
  Degraded: 'False',
  QuorumLost: 'False',
  DataLost: 'False',
  UpgradeBlocked: 'False',
} as const;
const STOPPED = { ...RUNNING, Available: 'False' } as const;

/**
 * Returns why the cluster is not settled, or undefined if it is settled. In a settled cluster, the status is current,
 * reports no problem, and lists exactly the members that have Pods.
 */
export function whyNotSettled(
  cluster: EtcdCluster | undefined,
  pods: readonly PodView[],
  wanted: DesiredState,
): string | undefined {
  const status = cluster?.status;
  if (cluster === undefined || status === undefined) {
    return 'there is no status yet';
  }
  const { size, version } = wanted;
  const phase = size === 0 ? 'Stopped' : 'Running';
  const facts: readonly (readonly [string, unknown, unknown])[] = [
    ['phase', status.phase, phase],
    ['observedGeneration', status.observedGeneration, cluster.metadata.generation],
    ['size', status.size, size],
    ['currentReplicas', status.currentReplicas, size],
    ['readyReplicas', status.readyReplicas, size],
    ...(version === undefined ? [] : ([['version', status.version, version]] as const)),
    ...Object.entries(size === 0 ? STOPPED : RUNNING).map(
      ([type, holds]) =>
        [type, status.conditions?.find((each) => each.type === type)?.status, holds] as const,
    ),
  ];
  const differs = facts.find(([, found, expected]) => found !== expected);
  return differs === undefined
    ? (whyPodsDiffer(cluster.metadata.name, pods, size) ?? whyMembersDiffer(status.members ?? [], pods, size))
    : `${differs[0]} is ${String(differs[1])}, not ${String(differs[2])}`;
}

function whyPodsDiffer(cluster: string, pods: readonly PodView[], size: number): string | undefined {
  const wanted = Array.from({ length: size }, (_, ordinal) => `${cluster}-${ordinal}`);
  const found = pods.map(({ name }) => name);
  if (found.join() !== wanted.join()) {
    return `the Pods are ${found.join(', ') || 'none'}`;
  }
  const late = pods.find(({ ready, deleting }) => !ready || deleting);
  return late === undefined
    ? undefined
    : `Pod ${late.name} is ${late.deleting ? 'being deleted' : 'not ready'}`;
}

/** Returns why the members do not match the Pods. A hibernated cluster keeps its members, so it always matches. */
function whyMembersDiffer(
  members: readonly MemberStatus[],
  pods: readonly PodView[],
  size: number,
): string | undefined {
  if (size === 0) {
    return undefined;
  }
  const named = members.map(({ name }) => name).toSorted();
  if (named.join() !== pods.map(({ name }) => name).join()) {
    return `the members are ${named.join(', ') || 'none'}`;
  }
  const unhealthy = members.find(
    ({ id, role, ready }) => id === undefined || ready !== true || (role !== 'Leader' && role !== 'Voter'),
  );
  if (unhealthy !== undefined) {
    return `member ${unhealthy.name} is ${unhealthy.role ?? 'unknown'}${unhealthy.ready === true ? '' : ', not ready'}`;
  }
  const leaders = members.filter(({ role }) => role === 'Leader').length;
  return leaders === 1 ? undefined : `${leaders} members are leaders`;
}
