/** What metrics say of a cluster, so that alerts can name what is wrong. Pure. */
import type { EtcdClusterStatus, MemberStatus } from '../../../api/types/cluster-status.ts';
import { quorumOf } from '../../../model/member.ts';
import { podNameOf } from '../../../model/naming.ts';
import type { ObservedCluster } from '../../../resources/read/observed-cluster.ts';
import { freshStatus, isSilent } from '../members/member-health.ts';
import { isStuck } from '../members/pod-report.ts';
import { ordinalsOf } from '../members/wholeness.ts';
import { wantedSize } from '../plan/plan-size.ts';
import type { Reconciled } from '../plan/reconcile-result.ts';
import { failureOf } from './conditions/failure.ts';
import { featuresOf, knownBugsOf } from './conditions/known-bugs.ts';

export type ClusterFigures = {
  readonly observedAtMs: number;
  readonly wanted: number;
  /** Entries of etcd's member list. */
  readonly listed: number;
  readonly voting: number;
  readonly serving: number;
  /** How many more voters may fail before there is no quorum. */
  readonly spareVoters: number;
  /** Something waits until a human acts. */
  readonly needsHuman: boolean;
  /** The version that runs has a serious bug that a newer patch fixes. */
  readonly hasKnownBugs: boolean;
  /** Of the member whose database is nearest to its quota; undefined while no agent tells. */
  readonly database: DatabaseFigures | undefined;
  /** Those that are wanted or listed; none of a cluster that hibernates or is being deleted. */
  readonly members: readonly MemberFigures[];
};

type DatabaseFigures = {
  readonly sizeBytes: number;
  readonly inUseBytes: number;
  readonly quotaBytes: number;
};

type MemberFigures = {
  readonly name: string;
  readonly isLearner: boolean;
  readonly serves: boolean;
  /** Undefined where there is no Pod, or it was not asked yet. */
  readonly agentAnswers: boolean | undefined;
};

/** `status` is the one that was just derived from the other two. */
export function clusterFigures(
  observed: ObservedCluster,
  reconciled: Reconciled,
  { members: rows = [], readyReplicas = 0 }: Pick<EtcdClusterStatus, 'members' | 'readyReplicas'>,
): ClusterFigures {
  const listed = rows.filter(({ id }) => id !== undefined && id !== '');
  const voters = listed.filter((row) => !isLearner(row));
  const servingVoters = voters.filter(({ ready }) => ready === true).length;
  const { running, version } = reconciled.version;
  return {
    observedAtMs: observed.nowMs,
    wanted: wantedSize(observed),
    listed: listed.length,
    voting: voters.length,
    serving: readyReplicas,
    spareVoters: Math.max(0, servingVoters - quorumOf(voters.length)),
    needsHuman:
      failureOf(observed, reconciled) !== undefined ||
      reconciled.problem !== undefined ||
      observed.pods.some((pod) => isStuck(observed, pod)),
    hasKnownBugs: knownBugsOf(running ?? version, featuresOf(observed)) !== undefined,
    database: fullestDatabase(observed),
    members: isResting(observed) ? [] : membersOf(observed, rows),
  };
}

/** Whether nobody expects it to serve: it hibernates, or is being deleted. */
export function isResting(observed: Pick<ObservedCluster, 'cluster'>): boolean {
  return wantedSize(observed) === 0 || observed.cluster.metadata.deletionTimestamp !== undefined;
}

/** Agents only ever add learners, so one that never started is one. */
function isLearner({ role }: MemberStatus): boolean {
  return role === 'Learner' || role === 'Unstarted';
}

function membersOf(observed: ObservedCluster, rows: readonly MemberStatus[]): readonly MemberFigures[] {
  const wanted = ordinalsOf(wantedSize(observed)).map((ordinal) =>
    podNameOf(observed.cluster.metadata.name, ordinal),
  );
  const names = new Set([...wanted, ...rows.map(({ name }) => name)]);
  return [...names].map((name) => {
    const row = rows.find((each) => each.name === name);
    const pod = observed.pods.find((each) => each.name === name);
    const isHeard = pod !== undefined && freshStatus(observed, pod) !== undefined;
    return {
      name,
      isLearner: row !== undefined && isLearner(row),
      serves: row?.ready === true,
      agentAnswers: isHeard || (pod !== undefined && isSilent(observed, pod) ? false : undefined),
    };
  });
}

function fullestDatabase(observed: ObservedCluster): DatabaseFigures | undefined {
  return observed.pods
    .flatMap((pod): readonly DatabaseFigures[] => {
      const { state, dbSizeBytes, dbSizeInUseBytes, quotaBytes } = freshStatus(observed, pod)?.etcd ?? {};
      return state !== 'running' || dbSizeBytes === undefined || dbSizeInUseBytes === undefined || !quotaBytes
        ? []
        : [{ sizeBytes: dbSizeBytes, inUseBytes: dbSizeInUseBytes, quotaBytes }];
    })
    .toSorted((a, b) => b.sizeBytes / b.quotaBytes - a.sizeBytes / a.quotaBytes)[0];
}
