import type { AgentStatus } from '../../model/agent-status.ts';
import { type DemoMemberState, isAboutThisEtcd } from './member-states.ts';

/** A member's current role, as it is shown to the user. */
export type MemberRole =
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
}: DemoMemberState): MemberRole {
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

function roleOfEtcd(etcd: AgentStatus['etcd']): MemberRole {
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
