/** The status of a local cluster, as `quorate status` reports it. */

import type { AgentStatus } from '../../model/agent-status.ts';
import { ordinalOfPodName } from '../../model/member-names-and-urls.ts';
import { type MissingVoters, missingVoters } from '../../model/voters-without-pods.ts';
import {
  type DemoMemberRole,
  type DemoMemberState,
  isAboutThisEtcd,
  type MemberStates,
  roleOf,
} from '../demo/member-states.ts';
import type { ClusterSnapshot, MemberSnapshot } from '../local/cluster-snapshot.ts';

export type StatusReport = {
  readonly name: string;
  readonly namespace: string;
  readonly stateFolder: string;
  readonly etcdVersion: string;
  /** The desired size. */
  readonly replicas: number;
  /** A sentence that explains why the number of Pods differs from the desired size. Null if they are equal. */
  readonly held: string | null;
  /** The voters that are needed for quorum but have no Pod, and the size that restores them. Null if there are none. */
  readonly missing: MissingVoters | null;
  /**
   * Whether the members are still running although the supervisor, which restarts them and serves the API, has died.
   */
  readonly isUnsupervised: boolean;
  /** In hexadecimal. Null if no etcd reports a cluster ID. */
  readonly clusterId: string | null;
  /** The phase of the formation record that an agent last saw. Null if no agent reports a phase. */
  readonly formation: string | null;
  /** The client URLs of the members whose Pods exist and are not being deleted. */
  readonly endpoints: readonly string[];
  readonly members: readonly LocalMemberReport[];
};

export type LocalMemberReport = {
  readonly name: string;
  readonly ordinal: number;
  readonly role: DemoMemberRole;
  readonly address: string;
  readonly peerUrl: string;
  readonly clientUrl: string;
  readonly agentUrl: string;
  /** A PID is null if the process is not running. */
  readonly pids: { readonly agent: number | null; readonly etcd: number | null };
  readonly restarts: { readonly agent: number; readonly etcd: number };
  readonly podUid: string;
  readonly volume: string;
  readonly dataFolder: string;
  readonly logs: { readonly agent: string; readonly etcd: string };
  readonly memberId: string | null;
  readonly version: string | null;
  /** In decimal. Null if etcd does not report it. */
  readonly raftIndex: string | null;
  /** The agent's latest decision. These four fields are null if the agent does not respond. */
  readonly stage: string | null;
  readonly decision: string | null;
  readonly reason: string | null;
  readonly message: string | null;
  /** Why the agent did not respond. Null if it responded. */
  readonly silent: string | null;
};

export function statusReportOf(snapshot: ClusterSnapshot): StatusReport {
  const { name, namespace, folder, etcdVersion, replicas, members } = snapshot;
  const statuses = members.flatMap(({ word }) => (word.kind === 'answers' ? [word.status] : []));
  return {
    name,
    namespace,
    stateFolder: folder,
    etcdVersion,
    replicas,
    held: snapshot.held ?? null,
    missing: findMissingVoters(snapshot, statuses) ?? null,
    isUnsupervised: snapshot.isUnsupervised === true,
    clusterId: statuses.find(({ etcd }) => etcd.clusterId !== null)?.etcd.clusterId ?? null,
    formation: statuses.find(({ formation }) => formation !== null)?.formation ?? null,
    endpoints: members.filter((member) => !member.isDeleting).map((member) => member.clientUrl),
    members: members.map((member) => memberReportOf(member, statuses)),
  };
}

/**
 * Finds the missing voters from the member lists that the agents last saw. None are missing if any member is serving.
 */
function findMissingVoters(
  { name, members }: ClusterSnapshot,
  statuses: readonly AgentStatus[],
): MissingVoters | undefined {
  if (statuses.some(({ decision, etcd }) => decision.stage === 'serving' && etcd.leaderId !== null)) {
    return undefined;
  }
  const listed = statuses.flatMap((status) => status.members).filter(({ role }) => role !== 'Learner');
  const voters = new Map(listed.map((member) => [member.id, member.name]));
  return missingVoters(
    [...voters.values()].map((voter) => ({ name: voter, ordinal: ordinalOfPodName(name, voter) })),
    members.filter(({ isDeleting }) => !isDeleting).map(({ ordinal }) => ordinal),
  );
}

/** Converts a snapshot to the input of the demo's health check. */
export function memberStatesOf(snapshot: ClusterSnapshot): MemberStates {
  return new Map(snapshot.members.map((member) => [member.ordinal, memberStateOf(member)]));
}

function memberReportOf(member: MemberSnapshot, statuses: readonly AgentStatus[]): LocalMemberReport {
  const { name, ordinal, address, peerUrl, clientUrl, agentUrl, podUid, volume, dataFolder, word } = member;
  const status = word.kind === 'answers' ? word.status : null;
  const isCurrent = status !== null && isAboutThisEtcd(status, member.etcd.startedAtMs);
  const etcd = isCurrent && status.etcd.state === 'running' ? status.etcd : null;
  return {
    name,
    ordinal,
    role: status === null ? inferRole(member, statuses) : roleOf(memberStateOf(member)),
    address,
    peerUrl,
    clientUrl,
    agentUrl,
    pids: { agent: member.agent.pid, etcd: member.etcd.pid },
    restarts: { agent: member.agent.restarts, etcd: member.etcd.restarts },
    podUid,
    volume,
    dataFolder,
    logs: { agent: member.agentLog, etcd: member.etcdLog },
    memberId: etcd?.memberId ?? null,
    version: etcd?.version ?? null,
    raftIndex: etcd?.raftIndex ?? null,
    stage: status?.decision.stage ?? null,
    decision: status?.decision.kind ?? null,
    reason: status?.decision.reason ?? null,
    message: status?.decision.message ?? null,
    silent: word.kind === 'silent' ? word.why : null,
  };
}

/**
 * Returns the role of a member whose agent does not respond. Its etcd may still be serving, so if the peer port is
 * open, the role is taken from the member lists of the other agents.
 */
function inferRole(member: MemberSnapshot, statuses: readonly AgentStatus[]): DemoMemberRole {
  if (member.etcd.pid === null) {
    return 'down';
  }
  if (member.isDeleting) {
    return 'leaving';
  }
  if (member.peerPort === 'refuses') {
    return 'at-gate';
  }
  if (member.peerPort === 'silent') {
    return 'unresponsive';
  }
  const listed = statuses.flatMap(({ members }) => members).find(({ peerUrl }) => peerUrl === member.peerUrl);
  switch (listed?.role) {
    case 'Leader':
      return 'leader';
    case 'Voter':
      return 'voter';
    case 'Learner':
      return 'learner';
    case 'Unstarted':
      return 'starting';
    default:
      return 'unknown';
  }
}

function memberStateOf({ ordinal, podUid, isDeleting, agent, etcd, word }: MemberSnapshot): DemoMemberState {
  return {
    ordinal,
    podUid,
    isDeleting,
    agentPid: agent.pid,
    etcdPid: etcd.pid,
    etcdStartedAtMs: etcd.startedAtMs,
    etcdServesSinceMs: null,
    status: word.kind === 'answers' ? word.status : null,
    isStatusCurrent: word.kind === 'answers',
  };
}
