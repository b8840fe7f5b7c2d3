/** The cluster's membership: etcd's member list, taken from the report that is most likely to be current. */
import type { MemberRole, MemberStatus } from '../../api/types/cluster-status.ts';
import type { AgentStatus, AgentStatusMember } from '../../model/agent-status.ts';
import { ordinalOfPodName } from '../../model/member-names-and-urls.ts';
import type { ObservedCluster } from '../../resources/read/observed-cluster.ts';
import { clusterIdOf, generationOf } from './cluster-formation-state.ts';
import { agentReportsServing, lastStatus, raftNumber } from './member-health.ts';

export type ListedMember = {
  /** The name of the member's Pod, or the member's name in the list. */
  readonly name: string;
  /** Undefined if the name is not a Pod name of this StatefulSet. */
  readonly ordinal: number | undefined;
  readonly id: string;
  readonly peerURL: string;
  readonly clientURL: string;
  /** Undefined if the list was taken from a status that has no role for this member. */
  readonly role: MemberRole | undefined;
};

type Membership = {
  readonly members: readonly ListedMember[];
  /**
   * The source of the list: a voter that is serving now (`voter`), the last report of another agent (`agent`), the last
   * status (`status`), or no source (`none`).
   */
  readonly source: 'voter' | 'agent' | 'status' | 'none';
};

/**
 * Returns the last known member list. If no agent has reported, as in hibernation, the list comes from the last status.
 */
export function membershipOf(observed: ObservedCluster): Membership {
  const report = bestReport(observed);
  if (report !== undefined) {
    return {
      members: report.status.members.map((member) => listedMemberOf(observed, member)),
      source: report.serves ? 'voter' : 'agent',
    };
  }
  const members = previousMemberStatuses(observed).flatMap((row) => fromStatus(observed, row));
  return { members, source: members.length > 0 ? 'status' : 'none' };
}

/** Returns whether the member may be a voter. A member that never started may be one. */
export function mayVote({ role }: ListedMember): boolean {
  return role !== 'Learner';
}

/** Returns whether a member is a learner. Agents add only learners, so a member that never started is a learner too. */
export function isLearner(member: { readonly role?: MemberRole | undefined } | undefined): boolean {
  return member?.role === 'Learner' || member?.role === 'Unstarted';
}

/** Returns whether the member may have voted, which a member that never started has not. */
export function mayHaveVoted(member: ListedMember): boolean {
  return !isLearner(member);
}

/** Returns whether the member list has a member with this name that may be a voter. */
export function isListedVoter(observed: ObservedCluster, name: string): boolean {
  return membershipOf(observed).members.some((member) => member.name === name && mayVote(member));
}

/** Returns the members in the last status, if that status describes the same etcd cluster. */
export function previousMemberStatuses(observed: ObservedCluster): readonly MemberStatus[] {
  const { status } = observed.cluster;
  return status?.clusterID !== undefined && status.clusterID === clusterIdOf(observed)
    ? (status.members ?? [])
    : [];
}

type Report = {
  readonly status: AgentStatus;
  readonly serves: boolean;
  /** The applied raft index if the member is serving, otherwise 0. */
  readonly applied: bigint;
  readonly reportedAtMs: number;
};

/**
 * Returns the report with the newest member list. Among serving voters, that is the report with the highest applied
 * index. Other agents only repeat the list that they last saw, so the most recent of their reports is used.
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
    const serves = agentReportsServing(observed, pod);
    const applied = serves ? (raftNumber(status.etcd.raftAppliedIndex) ?? 0n) : 0n;
    return [{ status, serves, applied, reportedAtMs: pod.agent.reportedAtMs }];
  });
  return reports.toSorted(
    (a, b) =>
      Number(b.serves) - Number(a.serves) ||
      Number(b.applied > a.applied) - Number(b.applied < a.applied) ||
      b.reportedAtMs - a.reportedAtMs,
  )[0];
}

/**
 * Returns whether the report describes the cluster that a restore replaced. An agent may still report that member list.
 */
function isOfReplacedCluster(observed: ObservedCluster, { data }: AgentStatus): boolean {
  return (generationOf(observed) ?? 1) > 1 && data?.clusterId !== clusterIdOf(observed);
}

export function listedMemberOf(observed: ObservedCluster, member: AgentStatusMember): ListedMember {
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
  const { name, id, peerURL = '', clientURL = '', role } = row;
  const ordinal = ordinalOfPodName(observed.cluster.metadata.name, name);
  return id === undefined ? [] : [{ name, ordinal, id, peerURL, clientURL, role }];
}

/**
 * Derives a name for a member that never started and so has none. In Kubernetes, its hostname begins with the Pod name.
 */
function nameOfUnstarted({ id, peerUrl }: AgentStatusMember): string {
  const label = URL.parse(peerUrl)?.hostname.split('.')[0] ?? '';
  return /^[a-z]/.test(label) ? label : id;
}
