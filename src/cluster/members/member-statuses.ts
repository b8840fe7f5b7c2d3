/** Computes `status.members` from the agents' reports and the member list. */

import type { MemberStatus } from '../../api/types/cluster-status.ts';
import type { AgentStatus } from '../../model/agent-status.ts';
import { hasSourceMark } from '../../model/migration/source-members.ts';
import { shortened } from '../../resources/diagnosis/sentences.ts';
import type { ObservedCluster, ObservedPod } from '../../resources/read/observed-cluster.ts';
import { type ListedMember, membershipOf, previousMemberStatuses } from './last-known-member-list.ts';
import {
  freshStatus,
  isAgentUnresponsive,
  isMember,
  lastStatus,
  leaderIdOf,
  raftNumber,
  servesClients,
} from './member-health.ts';
import { describeNodeProblem } from './member-nodes.ts';

/**
 * Two reports that are further apart than this cannot be compared to compute a member's lag. Agents report at least
 * every 20 s, and are not synchronized.
 */
const COMPARABLE_MS_MAX = 2_000;

/** The input that all entries share. */
type Context = {
  readonly observed: ObservedCluster;
  readonly leaderId: string | undefined;
  readonly leader: ObservedPod | undefined;
  readonly before: ReadonlyMap<string, MemberStatus>;
};

/** Returns one entry for each Pod and for each listed member without a Pod, sorted by name. */
export function memberStatuses(observed: ObservedCluster): readonly MemberStatus[] {
  const leaderId = leaderIdOf(observed) ?? previousLeaderId(observed);
  const leader = observed.pods.find((pod) => isMember(observed, pod, leaderId));
  const before = new Map(previousMemberStatuses(observed).map((row) => [row.name, row]));
  const context: Context = { observed, leaderId, leader, before };
  const rows = new Map<string, MemberStatus>();
  // `status.migration` lists the members of a migration's source.
  for (const member of membershipOf(observed).members.filter(({ name }) => !hasSourceMark(name))) {
    // Names must be unique, and only one of two members with the same name can have the Pod, so the other is listed by
    // its ID.
    const name = rows.has(member.name) ? member.id : member.name;
    rows.set(name, fromMemberList(context, name, member));
  }
  for (const pod of observed.pods) {
    const listed = rows.get(pod.name);
    rows.set(pod.name, { ...listed, ...fromPod(context, pod, listed), ...oomKillOf(context, pod) });
  }
  return [...rows.values()].toSorted((a, b) => (a.name < b.name ? -1 : 1));
}

/**
 * Returns the leader, as far as it is known. Until the agents have responded, this is the leader in the last status.
 */
export function leaderOf(observed: ObservedCluster): { readonly id?: string; readonly name?: string } {
  const id = leaderIdOf(observed) ?? previousLeaderId(observed);
  const name =
    observed.pods.find((pod) => isMember(observed, pod, id))?.name ??
    membershipOf(observed).members.find((member) => member.id === id)?.name;
  return { ...(id === undefined ? {} : { id }), ...(name === undefined ? {} : { name }) };
}

/**
 * Returns the leader in the last status. A newly started operator has no reports yet, which does not mean a leader
 * change.
 */
function previousLeaderId(observed: ObservedCluster): string | undefined {
  const { leaderID } = observed.cluster.status ?? {};
  const row = previousMemberStatuses(observed).find(({ id }) => id === leaderID);
  const pod = observed.pods.find(({ name }) => name === row?.name);
  return pod !== undefined && awaitsFirstResponse(observed, pod) ? leaderID : undefined;
}

/** Returns whether the member is serving and its agent has not had time to respond yet. */
function awaitsFirstResponse(observed: ObservedCluster, pod: ObservedPod): boolean {
  return pod.agent.kind === 'never' && !isAgentUnresponsive(observed, pod) && servesClients(observed, pod);
}

function fromMemberList({ leaderId, before }: Context, name: string, member: ListedMember): MemberStatus {
  const { id, peerURL, clientURL } = member;
  const role = id === leaderId ? 'Leader' : member.role === 'Leader' ? 'Voter' : member.role;
  const last = before.get(name);
  return {
    name,
    id,
    peerURL,
    clientURL,
    ...(role === undefined ? {} : { role }),
    ready: false,
    ...(last?.id === id ? lastReportOf(last) : {}),
  };
}

/** Returns the fields that are carried over from the last status for a member whose agent is not responding. */
function lastReportOf({ version, observedAt }: MemberStatus): Partial<MemberStatus> {
  return {
    ...(version === undefined ? {} : { version }),
    ...(observedAt === undefined ? {} : { observedAt }),
  };
}

function fromPod(context: Context, pod: ObservedPod, listed: MemberStatus | undefined): MemberStatus {
  const { observed, before } = context;
  const ready = servesClients(observed, pod);
  // The kubelet can still report the crash loop after the agent has found its cause.
  const isDamaged = freshStatus(observed, pod)?.damage !== undefined;
  const problem = describeNodeProblem(observed, pod) ?? (isDamaged ? undefined : pod.problem);
  const why =
    problem === undefined || ready ? {} : { reason: problem.reason, message: shortened(problem.message) };
  const status = lastStatus(pod);
  if (status === undefined) {
    const last = awaitsFirstResponse(observed, pod) ? before.get(pod.name) : undefined;
    return { ...(last === undefined ? {} : withoutCurrentFields(last)), name: pod.name, ready, ...why };
  }
  return {
    name: pod.name,
    peerURL: status.peerUrl,
    clientURL: status.clientUrl,
    ready,
    observedAt: status.observedAt,
    reason: status.decision.reason,
    message: shortened(status.decision.message),
    ...why,
    ...fromEtcd(context, pod, status, listed),
  };
}

/** Kubernetes keeps only the last termination of a container, so an earlier OOM kill of this Pod is carried over. */
function oomKillOf({ before }: Context, pod: ObservedPod): Pick<MemberStatus, 'lastOOMKillTime'> {
  const time = pod.oomKillTime ?? before.get(pod.name)?.lastOOMKillTime;
  return time === undefined || Date.parse(time) < pod.createdAtMs ? {} : { lastOOMKillTime: time };
}

/** Removes the fields whose current values come from the member list and the Pod. */
function withoutCurrentFields({ role: _, lastOOMKillTime: _time, ...row }: MemberStatus): MemberStatus {
  return row;
}

/**
 * Returns the fields that etcd reports. From a stale report, only the values that `observedAt` dates are used; the
 * member list has the current role.
 */
function fromEtcd(
  context: Context,
  pod: ObservedPod,
  { etcd, loweredSettings }: AgentStatus,
  listed: MemberStatus | undefined,
): Partial<MemberStatus> {
  if (etcd.memberId === null || etcd.state !== 'running') {
    return {};
  }
  const isFresh = freshStatus(context.observed, pod) !== undefined;
  const lagEntries = lagOf(context, pod);
  return {
    ...(isFresh || listed === undefined ? { id: etcd.memberId } : {}),
    ...(isFresh ? { role: roleOf(context, etcd) } : {}),
    version: etcd.version,
    dbSizeBytes: etcd.dbSizeBytes,
    raftIndex: etcd.raftIndex,
    ...(lagEntries === undefined ? {} : { lagEntries }),
    ...(loweredSettings === undefined ? {} : { loweredSettings }),
  };
}

function roleOf({ leaderId }: Context, etcd: AgentStatus['etcd']): 'Leader' | 'Learner' | 'Voter' {
  if (etcd.memberId === leaderId) {
    return 'Leader';
  }
  return etcd.isLearner ? 'Learner' : 'Voter';
}

/**
 * Returns how many raft entries the member is behind the leader, or undefined if the two reports are too far apart in
 * time.
 */
function lagOf({ observed, leader }: Context, pod: ObservedPod): number | undefined {
  if (leader?.agent.kind !== 'heard' || pod.agent.kind !== 'heard') {
    return undefined;
  }
  const [ahead, behind] = [leader, pod].map((each) =>
    raftNumber(freshStatus(observed, each)?.etcd.raftIndex ?? ''),
  );
  const isComparable = Math.abs(leader.agent.reportedAtMs - pod.agent.reportedAtMs) <= COMPARABLE_MS_MAX;
  if (ahead === undefined || behind === undefined || (!isComparable && ahead !== behind)) {
    return undefined;
  }
  return ahead > behind ? Number(ahead - behind) : 0;
}
