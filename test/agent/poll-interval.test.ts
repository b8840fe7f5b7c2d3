import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { REFUSALS } from '../../src/adapters/etcd/member-api.ts';
import { pauseAfterRejection, pollIntervalOf } from '../../src/agent/poll-interval.ts';
import { type Decision, STAGES, type Stage } from '../../src/model/agent-decision.ts';

const HOUR_MS = 3_600_000;

function waiting(stage: Stage): Decision {
  return { kind: 'wait', stage, reason: 'JoinTurn', message: 'Wait.' };
}

describe('the polling interval of the loop', () => {
  it('is one second for a serving member', () => {
    const settled: Decision = { ...waiting('serving'), kind: 'settled', reason: 'Serving' };
    assert.equal(pollIntervalOf(settled, 0), 1_000);
    assert.equal(pollIntervalOf(waiting('serving'), HOUR_MS), 1_000);
  });

  it('is short during changes, and grows as a wait continues', () => {
    for (const stage of STAGES.filter((each) => each !== 'serving')) {
      const pauses = [0, 100, 1_000, 5_000, 15_000, 300_000].map((sinceMs) =>
        pollIntervalOf(waiting(stage), sinceMs),
      );
      assert.ok((pauses[0] ?? 0) <= 20);
      assert.deepEqual(
        pauses,
        pauses.toSorted((a, b) => a - b),
        `${stage}: ${pauses}`,
      );
    }
  });

  it('is at least 250 ms while the member waits for a container or for the seed', () => {
    for (const reason of ['EtcdNotAsking', 'VolumeUnheard', 'SeedTurn', 'SeedElsewhere'] as const) {
      const pauses = [0, 2_000, 9_000].map((ms) => pollIntervalOf({ ...waiting('forming'), reason }, ms));
      assert.deepEqual(pauses, [250, 500, 1_000]);
    }
  });

  it('is always between 20 ms and 2 s', () => {
    for (const stage of STAGES) {
      for (const sinceMs of [0, 1, 1_000, HOUR_MS]) {
        const pauseMs = pollIntervalOf(waiting(stage), sinceMs);
        assert.ok(pauseMs >= 20 && pauseMs <= 2_000, `${stage} after ${sinceMs} ms: ${pauseMs}`);
      }
    }
  });
});

describe('the pause after a rejection', () => {
  it('is between 20 ms and 500 ms for every rejection', () => {
    for (const refusal of REFUSALS) {
      const pauseMs = pauseAfterRejection(refusal);
      assert.ok(pauseMs >= 20 && pauseMs <= 500, `${refusal}: ${pauseMs}`);
    }
  });

  it('is shorter for a learner that is almost in sync than for etcd’s 5 s connection rule', () => {
    assert.ok(pauseAfterRejection('learner-not-ready') < pauseAfterRejection('unhealthy-cluster'));
  });
});
