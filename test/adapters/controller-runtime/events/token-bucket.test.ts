import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { type Bucket, takeToken } from '../../../../src/adapters/controller-runtime/events/event-recorder.ts';
import fc from '../../../support/fast-check.ts';

const RULE = { tokens: 3, refillMs: 100 };

describe('takeToken', () => {
  it('allows a burst, and then one request for each refill', () => {
    let bucket: Bucket | undefined;
    const taken = [0, 0, 0, 0, 50, 100, 150, 200].map((nowMs) => {
      const next = takeToken(RULE, bucket, nowMs);
      bucket = next ?? bucket;
      return next !== undefined;
    });
    assert.deepEqual(taken, [true, true, true, false, false, true, false, true]);
  });

  it('never exceeds its capacity, however long it was idle', () => {
    const bucket = takeToken(RULE, { tokens: 0, atMs: 0 }, 1_000_000);
    assert.deepEqual(bucket, { tokens: 2, atMs: 1_000_000 });
  });

  it('never allows more than the burst plus the refilled tokens', () => {
    fc.assert(
      fc.property(fc.array(fc.nat(200), { maxLength: 100 }), (steps) => {
        let nowMs = 0;
        let bucket: Bucket | undefined;
        let passed = 0;
        for (const step of steps) {
          nowMs += step;
          const next = takeToken(RULE, bucket, nowMs);
          passed += next === undefined ? 0 : 1;
          bucket = next ?? bucket;
        }
        assert.ok(passed <= RULE.tokens + nowMs / RULE.refillMs + 1e-6);
      }),
    );
  });
});
