import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { transitionTime } from '../../src/api/transition-time.ts';

const [BEFORE, NOW] = ['2026-03-01T11:59:00Z', '2026-03-01T12:00:00Z'];

describe('the transition time of a condition', () => {
  it('changes with the status, but not with the reason or message', () => {
    const ready = { type: 'Ready', status: 'False' } as const;
    const before = [{ ...ready, reason: 'ClusterMissing', message: 'x', lastTransitionTime: BEFORE }];
    assert.equal(transitionTime(before, ready, NOW), BEFORE);
    assert.equal(transitionTime(before, { ...ready, status: 'True' }, NOW), NOW);
    assert.equal(transitionTime(before, { ...ready, type: 'Verified' }, NOW), NOW);
    assert.equal(transitionTime(undefined, ready, NOW), NOW);
  });
});
