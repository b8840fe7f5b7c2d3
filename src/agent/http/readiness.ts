import type { MemberApi } from '../../adapters/etcd/member-api.ts';
import type { AgentStatus } from '../../model/agent-status.ts';

/** Whether the member is ready, and a clause that explains why or why not. */
type Readiness = { readonly ready: boolean; readonly why: string };

/**
 * Checks readiness. A member is ready if it is a voter of a formed cluster and a linearizable read through it succeeds
 * now.
 */
export async function checkMemberReadiness(
  status: AgentStatus,
  members: MemberApi,
  clientUrl: string,
  signal: AbortSignal,
): Promise<Readiness> {
  const { decision, etcd } = status;
  if (decision.stage !== 'serving' || etcd.state !== 'running' || etcd.isLearner) {
    return { ready: false, why: `${decision.reason}: ${decision.message}` };
  }
  const list = await members.listMembers(clientUrl, true, signal);
  return list.kind === 'answered'
    ? { ready: true, why: 'the member is a voter and a linearizable read succeeded' }
    : { ready: false, why: `linearizable read failed: ${list.why}` };
}
