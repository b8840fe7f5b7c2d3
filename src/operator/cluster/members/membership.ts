/** Who is a member: etcd's own member list, from the report that is most likely to be current. */
import type { MemberRole, MemberStatus } from '../../../api/types/cluster-status.ts';
import type { AgentStatus, AgentStatusMember } from '../../../model/agent-status.ts';
import { ordinalOfPodName } from '../../../model/naming.ts';
import type { ObservedCluster } from '../../../resources/read/observed-cluster.ts';
import { clusterIdOf, generationOf } from './formation.ts';
import { freshStatus, lastStatus, raftNumber, saysItServes } from './member-health.ts';

export type ListedMember = {
  /** Name of its Pod, or the name it has in the list. */
  readonly name: string;
  /** Undefined for a member that has no Pod of this StatefulSet. */
  readonly ordinal: number | undefined;
  readonly id: string;
  readonly peerURL: string;
  readonly clientURL: string;
  /** Undefined where the list was taken from a status that does not say. */
  readonly role: MemberRole | undefined;
};

type Membership = {
  readonly members: readonly ListedMember[];
  /**
   * Where the list comes from: `voter`, a voter that serves now; `agent`, the last report of another agent; `status`,
   * the last status; or `nobody`.
   */
  readonly source: 'voter' | 'agent' | 'status' | 'nobody';
};

/** The members as they were last listed. While no agent answers, as in hibernation, the last status counts. */
export function membershipOf(observed: ObservedCluster): Membership {
  const report = bestReport(observed);
  if (report !== undefined) {
    return {
      members: report.status.members.map((member) => fromReport(observed, member)),
      source: report.serves ? 'voter' : 'agent',
    };
  }
  const members = rememberedRows(observed).flatMap((row) => fromStatus(observed, row));
  return { members, source: members.length > 0 ? 'status' : 'nobody' };
}

/** Whether the member may vote. One that never started may be a voter. */
export function mayVote({ role }: ListedMember): boolean {
  return role !== 'Learner';
}

/** Whether the member may have voted. One that never started has not, and is no voter either: agents only add learners. */
export function mayHaveVoted(member: ListedMember): boolean {
  return mayVote(member) && member.role !== 'Unstarted';
}

/** Whether a member called `name` is listed that may vote. */
export function isListedVoter(observed: ObservedCluster, name: string): boolean {
  return membershipOf(observed).members.some((member) => member.name === name && mayVote(member));
}

/** The members in the last status, if that is about the same etcd cluster. */
export function rememberedRows(observed: ObservedCluster): readonly MemberStatus[] {
  const { status } = observed.cluster;
  return status?.clusterID !== undefined && status.clusterID === clusterIdOf(observed)
    ? (status.members ?? [])
    : [];
}

type Report = {
  readonly status: AgentStatus;
  readonly serves: boolean;
  /** Index up to which it has applied the raft log, if it serves. */
  readonly applied: bigint;
  readonly heardAtMs: number;
};

/**
 * Among voters that serve, the one that has applied most has the newest list. Others only repeat what they saw, so
 * the latest of their reports counts.
 */
function bestReport(observed: ObservedCluster): Report | undefined {
  const reports = observed.pods.flatMap((pod): readonly Report[] => {
    const status = lastStatus(pod);
    if (
      status === undefined ||
      status.members.length === 0 ||
      pod.agent.kind !== 'heard' ||
      isOfReplacedCluster(observed, status)
    ) {
      return [];
    }
    const serves = freshStatus(observed, pod) !== undefined && saysItServes(observed, status);
    const applied = serves ? (raftNumber(status.etcd.raftAppliedIndex) ?? 0n) : 0n;
    return [{ status, serves, applied, heardAtMs: pod.agent.heardAtMs }];
  });
  return reports.toSorted(
    (a, b) =>
      Number(b.serves) - Number(a.serves) ||
      Number(b.applied > a.applied) - Number(b.applied < a.applied) ||
      b.heardAtMs - a.heardAtMs,
  )[0];
}

/** After a restore, an agent may still repeat the member list of the cluster that was replaced. */
function isOfReplacedCluster(observed: ObservedCluster, { data }: AgentStatus): boolean {
  return (generationOf(observed) ?? 1) > 1 && data?.clusterId !== clusterIdOf(observed);
}

function fromReport(observed: ObservedCluster, member: AgentStatusMember): ListedMember {
  const name = member.name === '' ? nameOfUnstarted(member) : member.name;
  return {
    name,
    ordinal: ordinalOfPodName(observed.cluster.metadata.name, name),
    id: member.id,
    peerURL: member.peerUrl,
    clientURL: member.clientUrl,
    role: member.role,
  };
}

function fromStatus(observed: ObservedCluster, row: MemberStatus): readonly ListedMember[] {
  return row.id === undefined
    ? []
    : [
        {
          name: row.name,
          ordinal: ordinalOfPodName(observed.cluster.metadata.name, row.name),
          id: row.id,
          peerURL: row.peerURL ?? '',
          clientURL: row.clientURL ?? '',
          role: row.role,
        },
      ];
}

/** A member that never started has no name yet. In Kubernetes its host begins with the name of its Pod. */
function nameOfUnstarted({ id, peerUrl }: AgentStatusMember): string {
  const label = URL.parse(peerUrl)?.hostname.split('.')[0] ?? '';
  return /^[a-z]/.test(label) ? label : id;
}
