/** The data that the demo's live dashboard shows. */

import type { TimelineEntry } from './event-display-lines.ts';
import { type MemberRole, roleOf } from './member-role.ts';
import type { DemoMemberState } from './member-states.ts';
import type { WriteTotals } from './write-ledger.ts';

export type DashboardMember = {
  readonly name: string;
  readonly role: MemberRole;
  readonly raftIndex: string;
  readonly version: string;
  readonly etcdPid: number | null;
  readonly agentPid: number | null;
  /** For example, `wait`. Empty if the agent has never responded. */
  readonly decision: string;
  readonly reason: string;
  readonly message: string;
};

export type DashboardStep = {
  readonly text: string;
  readonly state: 'pending' | 'settling' | 'running' | 'done' | 'failed';
  /** The duration of the step, or its elapsed time if it is still running. Null before it starts. */
  readonly seconds: number | null;
};

export type DashboardState = {
  readonly etcdVersion: string;
  readonly replicas: number;
  readonly clusterId: string | null;
  readonly elapsedMs: number;
  /** When the demo started, in milliseconds since the epoch. Timeline times are relative to this. */
  readonly startedAtMs: number;
  readonly members: readonly DashboardMember[];
  readonly steps: readonly DashboardStep[];
  readonly writes: WriteTotals & { readonly isPaused: boolean };
  /** The oldest entry is first. */
  readonly timeline: readonly TimelineEntry[];
};

/** Converts the state of a member to a dashboard row. */
export function dashboardMemberOf(name: string, member: DemoMemberState): DashboardMember {
  const { status, agentPid, etcdPid } = member;
  const isAgentDown = agentPid === null && status !== null;
  return {
    name,
    role: roleOf(member),
    raftIndex: etcdPid === null ? '' : (status?.etcd.raftIndex ?? ''),
    version: status?.etcd.version ?? '',
    etcdPid,
    agentPid,
    decision: isAgentDown ? 'agent is down' : (status?.decision.kind ?? ''),
    reason: isAgentDown ? '' : (status?.decision.reason ?? ''),
    message: isAgentDown ? '' : (status?.decision.message ?? ''),
  };
}
