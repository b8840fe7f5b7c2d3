import type { ChangeOutcome } from '../../adapters/etcd/member-api.ts';
import type { Clock } from '../../runtime/clock.ts';
import type { Log } from '../../runtime/logger.ts';
import type { AgentMetrics } from '../agent-metrics.ts';

/** The etcd membership RPCs that an agent calls. */
type MembershipCall = 'MemberAdd' | 'MemberPromote' | 'MemberRemove' | 'MemberUpdate' | 'MoveLeader';

/** Counts and logs membership calls. Every membership call must go through `count`. */
export type MembershipCalls = {
  count(
    call: MembershipCall,
    logFields: Readonly<Record<string, string>>,
    send: () => Promise<ChangeOutcome>,
  ): Promise<ChangeOutcome>;
};

type MembershipCallMetrics = {
  readonly membershipCalls: Pick<AgentMetrics['membershipCalls'], 'inc'>;
};

/** Creates a wrapper that logs one line for each call, whatever the outcome. */
export function createMembershipCalls(
  logger: Log,
  metrics: MembershipCallMetrics,
  clock: Pick<Clock, 'nowMs'>,
): MembershipCalls {
  return {
    count: async (call, logFields, send) => {
      const startedMs = clock.nowMs();
      const outcome = await send();
      const durationMs = Math.round(clock.nowMs() - startedMs);
      metrics.membershipCalls.inc({ call, outcome: outcome.kind });
      const level = outcome.kind === 'done' ? 'info' : 'warn';
      logger[level]({ membershipCall: call, ...logFields, durationMs, outcome }, `${call} ${outcome.kind}`);
      return outcome;
    },
  };
}
