/**
 * The last known state of each member, built from supervisor events and agent statuses. All functions are pure, and
 * each update returns a new map.
 */

import type { AgentStatus } from '../../model/agent-status.ts';
import type { LocalClusterEvent } from '../local/cluster-event.ts';

export type DemoMemberState = {
  readonly ordinal: number;
  readonly podUid: string;
  /** Whether the Pod is being deleted. */
  readonly isDeleting: boolean;
  /** A PID is null if the process is not running. */
  readonly agentPid: number | null;
  readonly etcdPid: number | null;
  /** When etcd was last started, in milliseconds since the epoch. Null before the first start. */
  readonly etcdStartedAtMs: number | null;
  /** When this etcd process was first seen serving, in milliseconds since the epoch. Null if it is not serving yet. */
  readonly etcdServesSinceMs: number | null;
  /** The agent's last reported status. Null if the agent has never responded. */
  readonly status: AgentStatus | null;
  /** Whether `status` is from the current agent process, and that process is still responding. */
  readonly isStatusCurrent: boolean;
};

/** The member states by ordinal, in no particular order. */
export type MemberStates = ReadonlyMap<number, DemoMemberState>;

/** Returns the member states after `event`. */
export function applyMemberEvent(states: MemberStates, event: LocalClusterEvent): MemberStates {
  switch (event.kind) {
    case 'pod-created':
      return withMember(states, newMember(event.ordinal, event.podUid));
    case 'pod-gone':
      return without(states, event.ordinal, event.podUid);
    case 'pod-deleting':
      return updateMember(states, event, { isDeleting: true });
    case 'container-started':
      return updateMember(
        states,
        event,
        event.container === 'agent'
          ? { agentPid: event.pid, isStatusCurrent: false }
          : { etcdPid: event.pid, etcdStartedAtMs: event.atMs, etcdServesSinceMs: null },
      );
    case 'container-exited':
      return updateMember(
        states,
        event,
        event.container === 'agent' ? { agentPid: null, isStatusCurrent: false } : { etcdPid: null },
      );
    default:
      return states;
  }
}

/** Returns the member states after a Pod's agent reported `status` at `atMs`. Null means that it did not respond. */
export function applyAgentStatus(
  states: MemberStates,
  pod: { readonly ordinal: number; readonly podUid: string },
  status: AgentStatus | null,
  atMs: number,
): MemberStates {
  if (status === null) {
    return updateMember(states, pod, { isStatusCurrent: false });
  }
  const member = states.get(pod.ordinal);
  const isRunning =
    status.etcd.state === 'running' && isAboutThisEtcd(status, member?.etcdStartedAtMs ?? null);
  const etcdServesSinceMs = isRunning ? (member?.etcdServesSinceMs ?? atMs) : null;
  return updateMember(states, pod, { status, isStatusCurrent: true, etcdServesSinceMs });
}

/**
 * Returns whether `status` was observed after the current etcd process started. Agents poll once per second, and etcd
 * can restart faster than that.
 */
export function isAboutThisEtcd(status: AgentStatus, etcdStartedAtMs: number | null): boolean {
  return etcdStartedAtMs === null || Date.parse(status.observedAt) >= etcdStartedAtMs;
}

/** Returns all members, sorted by ordinal. */
export function membersOf(states: MemberStates): readonly DemoMemberState[] {
  return [...states.values()].sort((a, b) => a.ordinal - b.ordinal);
}

/**
 * Returns the client URLs that a Service would route to: those of members that were last seen serving and whose Pods
 * are not being deleted. Some of these members may have just failed.
 */
export function endpointsOf(states: MemberStates): readonly string[] {
  return membersOf(states).flatMap(({ isDeleting, status }) => {
    const isServing =
      status?.decision.stage === 'serving' && status.etcd.state === 'running' && !status.etcd.isLearner;
    return isServing && !isDeleting ? [status.clientUrl] : [];
  });
}

function newMember(ordinal: number, podUid: string): DemoMemberState {
  return {
    ordinal,
    podUid,
    isDeleting: false,
    agentPid: null,
    etcdPid: null,
    etcdStartedAtMs: null,
    etcdServesSinceMs: null,
    status: null,
    isStatusCurrent: false,
  };
}

function withMember(states: MemberStates, member: DemoMemberState): MemberStates {
  return new Map(states).set(member.ordinal, member);
}

function without(states: MemberStates, ordinal: number, podUid: string): MemberStates {
  if (states.get(ordinal)?.podUid !== podUid) {
    return states;
  }
  const rest = new Map(states);
  rest.delete(ordinal);
  return rest;
}

/** Updates a member. An update for a Pod that has since been replaced is ignored. */
function updateMember(
  states: MemberStates,
  pod: { readonly ordinal: number; readonly podUid: string },
  change: Partial<DemoMemberState>,
): MemberStates {
  const member = states.get(pod.ordinal);
  return member?.podUid === pod.podUid ? withMember(states, { ...member, ...change }) : states;
}

/** A member's current role, as it is shown to the user. */
export type DemoMemberRole =
  | 'leader'
  | 'voter'
  | 'learner'
  /** etcd is running but not serving yet. */
  | 'starting'
  /** etcd is waiting at the gate for its agent's decision. */
  | 'at-gate'
  /** The Pod is being deleted. */
  | 'leaving'
  /** etcd is not running. */
  | 'down'
  /** etcd is running but does not respond to its agent. */
  | 'unresponsive'
  /** etcd is running, and nothing else is known. */
  | 'unknown';

/** Returns the role of a member, based on its processes and its own agent's status. */
export function roleOf({
  isDeleting,
  etcdPid,
  etcdStartedAtMs,
  agentPid,
  status,
}: DemoMemberState): DemoMemberRole {
  if (etcdPid === null) {
    return 'down';
  }
  if (isDeleting) {
    return 'leaving';
  }
  if (status === null) {
    return agentPid === null ? 'unknown' : 'starting';
  }
  return isAboutThisEtcd(status, etcdStartedAtMs) ? roleOfEtcd(status.etcd) : 'starting';
}

function roleOfEtcd(etcd: AgentStatus['etcd']): DemoMemberRole {
  switch (etcd.state) {
    case 'absent':
    case 'gate-unusable':
    case 'starting':
      return 'starting';
    case 'at-gate':
    case 'unresponsive':
      return etcd.state;
    case 'running':
      if (etcd.isLearner) {
        return 'learner';
      }
      return etcd.leaderId !== null && etcd.leaderId === etcd.memberId ? 'leader' : 'voter';
  }
}
