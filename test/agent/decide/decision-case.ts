import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { decide } from '../../../src/agent/decide/decide.ts';
import type { Decision, DecisionKind } from '../../../src/model/agent-decision.ts';
import type { Reason } from '../../../src/model/agent-decision-reasons.ts';
import type { MemberView } from '../../../src/model/agent-observed-state.ts';

/** The kind and the reason of a decision. */
export type ExpectedDecision = `${DecisionKind} ${Reason}`;

/** A view and its expected decision. Cases are data, so that one test can collect the reasons of all of them. */
export type DecisionCase = {
  /** The test title, in the present tense, such as `waits while its own name does not resolve`. */
  readonly behaviour: string;
  readonly view: MemberView;
  readonly expected: ExpectedDecision;
};

/** Registers a test for each case. */
export function describeCases(subject: string, cases: readonly DecisionCase[]): void {
  describe(subject, () => {
    for (const { behaviour, view, expected } of cases) {
      it(`${behaviour}: ${expected}`, () => {
        const decision = decide(view);
        assert.equal(kindAndReasonOf(decision), expected);
        assert.match(decision.message, /\.$/, 'the message is a full sentence');
      });
    }
  });
}

/** Returns a decision in the form of `ExpectedDecision`. */
export function kindAndReasonOf(decision: Decision): ExpectedDecision {
  return `${decision.kind} ${decision.reason}`;
}
