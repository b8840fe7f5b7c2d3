/** The data that `status` and `members` print, both as text and as JSON or YAML. */
import type { ClusterPhase, MemberRole, MemberStatus } from '../../api/types/cluster-status.ts';
import { timestampOf } from '../../runtime/timestamp.ts';
import { operatorOutage, stalenessOf } from '../diagnose/stale-status.ts';
import type { InspectedCluster, InspectedOperator, InspectedPod } from '../inspect/observed-cluster-state.ts';

export type ClusterReport = {
  readonly namespace: string;
  readonly name: string;
  readonly phase: ClusterPhase | null;
  /** The desired number of members. `ready` is the number of members that are serving clients. */
  readonly size: number;
  readonly ready: number;
  readonly leader: string | null;
  readonly version: string | null;
  readonly targetVersion: string | null;
  readonly endpoints: readonly string[];
  readonly createdAt: string | null;
  readonly lastBackupAt: string | null;
  /** The message of the worst condition; null if the cluster is healthy. */
  readonly message: string | null;
  /** The time since which the status should have been updated but was not; null if the status is current. */
  readonly staleSince: string | null;
  readonly staleBecause: string | null;
  readonly members: readonly MemberReport[];
};

export type MemberReport = {
  readonly name: string;
  readonly role: MemberRole | null;
  /** The current readiness of the Pod, or the value from the status if the user cannot list Pods. */
  readonly ready: boolean;
  readonly version: string | null;
  readonly dbSizeBytes: number | null;
  readonly lagEntries: number | null;
  readonly node: string | null;
  readonly restarts: number | null;
  readonly id: string | null;
  readonly clientUrl: string | null;
  /** The reason for the member's state, from its agent or the kubelet. */
  readonly reason: string | null;
  readonly message: string | null;
  readonly observedAt: string | null;
};

export function clusterReportOf(
  inspected: InspectedCluster,
  atMs: number,
  operators: readonly InspectedOperator[] = [],
): ClusterReport {
  const { metadata, spec, status = {} } = inspected.cluster;
  const stale = inspected.release
    ? undefined
    : (stalenessOf(inspected, atMs) ?? operatorOutage(operators, atMs));
  return {
    namespace: metadata.namespace ?? 'default',
    name: metadata.name,
    phase: status.phase ?? null,
    size: spec.size ?? status.size ?? 0,
    ready: inspected.pods?.filter((pod) => pod.ready && !pod.deleting).length ?? status.readyReplicas ?? 0,
    leader: status.leader ?? null,
    version: status.version ?? null,
    targetVersion: status.targetVersion ?? null,
    endpoints: status.clientEndpoints ?? [],
    createdAt: metadata.creationTimestamp ?? null,
    lastBackupAt: status.lastBackupTime ?? null,
    message: status.message ?? null,
    staleSince: stale === undefined ? null : timestampOf(stale.sinceMs),
    staleBecause: stale?.sign ?? null,
    members: memberReportsOf(inspected),
  };
}

function memberReportsOf({ cluster, pods }: InspectedCluster): readonly MemberReport[] {
  const rows = cluster.status?.members ?? [];
  const names = new Set([...rows.map(({ name }) => name), ...(pods ?? []).map(({ name }) => name)]);
  return [...names].toSorted().map((name) => {
    const row = rows.find((each) => each.name === name);
    const pod = pods?.find((each) => each.name === name);
    return {
      name,
      role: row?.role ?? null,
      ready: pods === undefined ? row?.ready === true : pod?.ready === true && !pod.deleting,
      version: row?.version ?? null,
      dbSizeBytes: row?.dbSizeBytes ?? null,
      lagEntries: row?.lagEntries ?? null,
      node: pod?.nodeName ?? null,
      restarts: pod?.restarts ?? null,
      id: row?.id ?? null,
      clientUrl: row?.clientURL ?? null,
      ...memberReasonOf(row, pod, pods !== undefined),
      observedAt: row?.observedAt ?? null,
    };
  });
}

/** Prefers the Pod's current state to the cluster's status, which may be older. */
function memberReasonOf(
  row: Pick<MemberStatus, 'ready' | 'reason' | 'message'> | undefined,
  pod: InspectedPod | undefined,
  arePodsKnown: boolean,
): Pick<MemberReport, 'reason' | 'message'> {
  if (pod?.problem !== undefined && !pod.ready) {
    return { reason: pod.problem.reason, message: pod.problem.message };
  }
  if (pod === undefined && arePodsKnown) {
    return { reason: 'NoPod', message: 'The member has no Pod.' };
  }
  // The status entry was written before the Pod became ready.
  return pod?.ready === true && row?.ready === false
    ? { reason: null, message: null }
    : { reason: row?.reason ?? null, message: row?.message ?? null };
}
