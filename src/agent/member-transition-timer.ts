import type { Decision } from '../model/agent-decision.ts';

/** The ways in which a member becomes, or stops being, a serving voter. Used as a metric label. */
export const MEMBER_CHANGES = ['form', 'join', 'repair', 'resume', 'leave'] as const;
type MemberChange = (typeof MEMBER_CHANGES)[number];

export type TimedChange = { readonly change: MemberChange; readonly durationMs: number };

/** Measures the time from the first decision in which this member is not serving until it serves. */
export class ChangeTimer {
  #sinceMs: number | undefined;
  #change: MemberChange = 'resume';

  /**
   * Must be called with every decision; `nowMs` is monotonic time. Returns the measurement when the member serves
   * again.
   */
  recordDecision(decision: Decision, nowMs: number): TimedChange | undefined {
    if (decision.stage !== 'serving' && decision.stage !== 'out') {
      this.#sinceMs ??= nowMs;
      this.#change = changeAfter(this.#change, decision);
      return undefined;
    }
    const sinceMs = this.#sinceMs;
    const change = this.#change;
    this.#sinceMs = undefined;
    this.#change = 'resume';
    return sinceMs === undefined || decision.stage === 'out'
      ? undefined
      : { change, durationMs: nowMs - sinceMs };
  }
}

/** Classifies the change. A join counts as a repair if the member first discarded its data or its registration. */
function changeAfter(before: MemberChange, { kind }: Decision): MemberChange {
  switch (kind) {
    case 'set-data-aside':
    case 'remove-lost-identity':
      return 'repair';
    case 'seed':
      return 'form';
    case 'join-as-learner':
    case 'start-joined':
      return before === 'repair' ? before : 'join';
    default:
      return before;
  }
}
