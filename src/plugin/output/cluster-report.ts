/** Clusters as `status` and `members` tell of them; what programs get is the same. */
import type { ClusterPhase, MemberRole, MemberStatus } from '../../api/types/cluster-status.ts';
import { timestampOf } from '../../runtime/timestamp.ts';
import { operatorOutage, stalenessOf } from '../diagnose/stale-status.ts';
import type { OperatorSeen, SeenCluster, SeenPod } from '../inspect/observation.ts';

export type ClusterReport = {
  readonly namespace: string;
  readonly name: string;
  readonly phase: ClusterPhase | null;
  /** Members that are wanted, and those that serve clients. */
  readonly size: number;
  readonly ready: number;
  readonly leader: string | null;
  readonly version: string | null;
  readonly targetVersion: string | null;
  readonly endpoints: readonly string[];
  readonly createdAt: string | null;
  readonly lastBackupAt: string | null;
  /** The worst of what is to be said; null when all is well. */
  readonly message: string | null;
  /** Since when nobody has written the status although it should have changed; null while somebody does. */
  readonly staleSince: string | null;
  readonly staleBecause: string | null;
  readonly members: readonly MemberReport[];
};

export type MemberReport = {
  readonly name: string;
  readonly role: MemberRole | null;
  /** As its Pod is now, where that may be read. */
  readonly ready: boolean;
  readonly version: string | null;
  readonly dbSizeBytes: number | null;
  readonly lagEntries: number | null;
  readonly node: string | null;
  readonly restarts: number | null;
  readonly id: string | null;
  readonly clientUrl: string | null;
  /** Why its agent, or the kubelet, does what it does. */
  readonly reason: string | null;
  readonly message: string | null;
  readonly observedAt: string | null;
};

export function clusterReportOf(
  seen: SeenCluster,
  atMs: number,
  operators: readonly OperatorSeen[] = [],
): ClusterReport {
  const { metadata, spec, status = {} } = seen.cluster;
  const stale = stalenessOf(seen, atMs) ?? operatorOutage(operators, atMs);
  return {
    namespace: metadata.namespace ?? 'default',
    name: metadata.name,
    phase: status.phase ?? null,
    size: spec.size ?? status.size ?? 0,
    ready: seen.pods?.filter((pod) => pod.ready && !pod.deleting).length ?? status.readyReplicas ?? 0,
    leader: status.leader ?? null,
    version: status.version ?? null,
    targetVersion: status.targetVersion ?? null,
    endpoints: status.clientEndpoints ?? [],
    createdAt: metadata.creationTimestamp ?? null,
    lastBackupAt: status.lastBackupTime ?? null,
    message: status.message ?? null,
    staleSince: stale === undefined ? null : timestampOf(stale.sinceMs),
    staleBecause: stale?.sign ?? null,
    members: memberReportsOf(seen),
  };
}

function memberReportsOf({ cluster, pods }: SeenCluster): readonly MemberReport[] {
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
      ...whyOf(row, pod, pods !== undefined),
      observedAt: row?.observedAt ?? null,
    };
  });
}

/** What Kubernetes says of the Pod now counts more than what was written of it. */
function whyOf(
  row: Pick<MemberStatus, 'ready' | 'reason' | 'message'> | undefined,
  pod: SeenPod | undefined,
  arePodsKnown: boolean,
): Pick<MemberReport, 'reason' | 'message'> {
  if (pod?.problem !== undefined && !pod.ready) {
    return { reason: pod.problem.reason, message: pod.problem.message };
  }
  if (pod === undefined && arePodsKnown) {
    return { reason: 'NoPod', message: 'It has no Pod.' };
  }
  // The row is from before it became ready.
  return pod?.ready === true && row?.ready === false
    ? { reason: null, message: null }
    : { reason: row?.reason ?? null, message: row?.message ?? null };
}
