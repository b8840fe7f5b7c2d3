/** Computes the per-cluster values for metrics, so that alerts can name the problem. */
import type { EtcdClusterStatus, MemberStatus } from '../../../api/types/cluster-status.ts';
import { desiredSizeOf } from '../../../cluster/desired-spec.ts';
import { isStuck } from '../../../cluster/members/describe-pod-state.ts';
import { isLearner } from '../../../cluster/members/last-known-member-list.ts';
import { freshStatus, freshStatuses, isAgentUnresponsive } from '../../../cluster/members/member-health.ts';
import { quorumOf } from '../../../model/member.ts';
import { ordinalsOf, podNameOf } from '../../../model/member-names-and-urls.ts';
import type { ObservedCluster } from '../../../resources/read/observed-cluster.ts';
import type { Reconciled } from '../plan/cluster-plan.ts';
import { failureOf } from './conditions/failed-phase-cause.ts';
import { featuresOf, knownBugsOf } from './conditions/known-bugs.ts';

export type ClusterStats = {
  readonly observedAtMs: number;
  readonly desiredSize: number;
  /** The number of entries in etcd's member list. */
  readonly listed: number;
  readonly voting: number;
  readonly serving: number;
  /** How many more voters can fail without losing quorum. */
  readonly spareVoters: number;
  /** Whether manual intervention is required. */
  readonly needsHuman: boolean;
  /** Whether the running version has a serious bug that is fixed in a newer patch release. */
  readonly hasKnownBugs: boolean;
  readonly isSuperseded: boolean;
  /** The database that is closest to its quota. Undefined if no agent reports one. */
  readonly database: DatabaseStats | undefined;
  /** The desired and the listed members. Empty if the cluster is hibernated or being deleted. */
  readonly members: readonly MemberStats[];
};

type DatabaseStats = {
  readonly sizeBytes: number;
  readonly inUseBytes: number;
  readonly quotaBytes: number;
};

type MemberStats = {
  readonly name: string;
  readonly isLearner: boolean;
  readonly serves: boolean;
  /** Undefined if there is no Pod, or if the agent has not been polled yet. */
  readonly agentAnswers: boolean | undefined;
};

/** Computes the values. The third argument is the status that was just derived from `observed` and `reconciled`. */
export function computeMetricValues(
  observed: ObservedCluster,
  reconciled: Reconciled,
  { members: rows = [], readyReplicas = 0 }: Pick<EtcdClusterStatus, 'members' | 'readyReplicas'>,
): ClusterStats {
  const listed = rows.filter(({ id }) => id !== undefined && id !== '');
  const voters = listed.filter((row) => !isLearner(row));
  const servingVoters = voters.filter(({ ready }) => ready === true).length;
  const { running, version } = reconciled.version;
  return {
    observedAtMs: observed.nowMs,
    desiredSize: desiredSizeOf(observed),
    listed: listed.length,
    voting: voters.length,
    serving: readyReplicas,
    spareVoters: Math.max(0, servingVoters - quorumOf(voters.length)),
    needsHuman:
      failureOf(observed, reconciled) !== undefined ||
      reconciled.problem !== undefined ||
      observed.pods.some((pod) => isStuck(observed, pod)),
    hasKnownBugs: knownBugsOf(running ?? version, featuresOf(observed)) !== undefined,
    isSuperseded: observed.takeover !== undefined,
    database: fullestDatabase(observed),
    members: isHibernatedOrDeleting(observed) ? [] : membersOf(observed, rows),
  };
}

/** Returns whether the cluster is hibernated or being deleted, and so is not expected to serve. */
export function isHibernatedOrDeleting(observed: Pick<ObservedCluster, 'cluster'>): boolean {
  return desiredSizeOf(observed) === 0 || observed.cluster.metadata.deletionTimestamp !== undefined;
}

function membersOf(observed: ObservedCluster, rows: readonly MemberStatus[]): readonly MemberStats[] {
  const desired = ordinalsOf(desiredSizeOf(observed)).map((ordinal) =>
    podNameOf(observed.cluster.metadata.name, ordinal),
  );
  const names = new Set([...desired, ...rows.map(({ name }) => name)]);
  return [...names].map((name) => {
    const row = rows.find((each) => each.name === name);
    const pod = observed.pods.find((each) => each.name === name);
    const isResponding = freshStatus(observed, pod) !== undefined;
    return {
      name,
      isLearner: isLearner(row),
      serves: row?.ready === true,
      agentAnswers:
        isResponding || (pod !== undefined && isAgentUnresponsive(observed, pod) ? false : undefined),
    };
  });
}

function fullestDatabase(observed: ObservedCluster): DatabaseStats | undefined {
  return freshStatuses(observed)
    .flatMap(({ etcd }): readonly DatabaseStats[] => {
      const { state, dbSizeBytes, dbSizeInUseBytes, quotaBytes } = etcd;
      return state !== 'running' || dbSizeBytes === undefined || dbSizeInUseBytes === undefined || !quotaBytes
        ? []
        : [{ sizeBytes: dbSizeBytes, inUseBytes: dbSizeInUseBytes, quotaBytes }];
    })
    .toSorted((a, b) => b.sizeBytes / b.quotaBytes - a.sizeBytes / a.quotaBytes)[0];
}
