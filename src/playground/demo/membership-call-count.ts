import * as v from 'valibot';
import type { AgentLine } from '../local/agent-log.ts';

/** The number of etcd membership calls, by call name. */
export type CallCounts = Readonly<Record<string, number>>;

/** The fields that an agent logs for a membership call. They are part of the agent's log format. */
const callSchema = v.object({
  membershipCall: v.string(),
  outcome: v.object({ kind: v.string() }),
  durationMs: v.number(),
});

type LoggedCall = { readonly call: string; readonly outcome: string; readonly durationMs: number };

/** Returns the membership call that `line` reports, or undefined if the line is about something else. */
export function membershipCallIn(line: AgentLine): LoggedCall | undefined {
  const parsed = v.safeParse(callSchema, line);
  return parsed.success
    ? {
        call: parsed.output.membershipCall,
        outcome: parsed.output.outcome.kind,
        durationMs: parsed.output.durationMs,
      }
    : undefined;
}

type TakenCalls = {
  readonly counts: CallCounts;
  /** When the last call was reported. Null if there were no calls. */
  readonly lastAtMs: number | null;
};

/** Counts the membership calls in the agents' logs, regardless of their outcome. */
export class MembershipCallCount {
  readonly #nowMs: () => number;
  #counts: CallCounts = {};
  #lastAtMs: number | null = null;

  constructor(nowMs: () => number) {
    this.#nowMs = nowMs;
  }

  recordLogLine(line: AgentLine): void {
    const call = membershipCallIn(line)?.call;
    if (call !== undefined) {
      this.#counts = { ...this.#counts, [call]: (this.#counts[call] ?? 0) + 1 };
      this.#lastAtMs = this.#nowMs();
    }
  }

  /** Returns the calls since the previous `take`, and resets the counts. */
  take(): TakenCalls {
    const taken = { counts: this.#counts, lastAtMs: this.#lastAtMs };
    this.#counts = {};
    this.#lastAtMs = null;
    return taken;
  }
}

/** Returns the total number of calls in `counts`. */
export function totalOf(counts: CallCounts): number {
  return Object.values(counts).reduce((sum, count) => sum + count, 0);
}
