import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { ChangeTimer, type TimedChange } from '../../src/agent/agent-metrics.ts';
import type { Decision, Stage } from '../../src/model/agent-decision.ts';

/** Returns the measurements for decisions that are one second apart, each written like `seed starting`. */
function timedOf(...decisions: readonly `${Decision['kind']} ${Stage}`[]): readonly TimedChange[] {
  const timer = new ChangeTimer();
  return decisions.flatMap((text, second) => {
    const [kind, stage] = text.split(' ');
    return (
      timer.recordDecision({ kind, stage, reason: 'Serving', message: '' } as Decision, second * 1_000) ?? []
    );
  });
}

describe('the time until a member serves', () => {
  it('is measured from the first decision of forming, joining or resuming', () => {
    assert.deepEqual(timedOf('wait gated', 'seed gated', 'wait starting', 'settled serving'), [
      { change: 'form', durationMs: 3_000 },
    ]);
    assert.deepEqual(
      timedOf('join-as-learner joining', 'start-joined registered', 'promote-self promoting', 'wait serving'),
      [{ change: 'join', durationMs: 3_000 }],
    );
    assert.deepEqual(timedOf('resume gated', 'settled serving', 'settled serving'), [
      { change: 'resume', durationMs: 1_000 },
    ]);
  });

  it('counts as a repair if data or a registration was discarded first', () => {
    assert.deepEqual(
      timedOf('set-data-aside gated', 'join-as-learner joining', 'start-joined registered', 'wait serving'),
      [{ change: 'repair', durationMs: 3_000 }],
    );
  });

  it('is not reported if the member is no longer needed, and restarts afterwards', () => {
    assert.deepEqual(
      timedOf('wait gated', 'stay-out out', 'join-as-learner joining', 'settled serving', 'wait gated'),
      [{ change: 'join', durationMs: 1_000 }],
    );
  });
});
