import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import {
  expiredBackups,
  type RetentionPolicy,
} from '../../../src/jobs/retention/select-objects-to-delete.ts';
import fc from '../../support/fast-check.ts';

const NOW_MS = Date.parse('2026-03-31T12:30:00Z');
const HOUR_MS = 3_600_000;
const NONE: RetentionPolicy = { maxBackups: undefined, maxAgeMs: undefined, keep: undefined };

/** Returns one backup for each hour of the last `days` days. */
function hourly(days: number): readonly { readonly takenAtMs: number }[] {
  return Array.from({ length: days * 24 }, (_, index) => ({ takenAtMs: NOW_MS - index * HOUR_MS }));
}

function keptOf(days: number, policy: Partial<RetentionPolicy>): readonly string[] {
  const backups = hourly(days);
  const expired = new Set(expiredBackups(backups, { ...NONE, ...policy }, NOW_MS));
  return backups
    .filter((backup) => !expired.has(backup))
    .map(({ takenAtMs }) => new Date(takenAtMs).toISOString().slice(0, 13));
}

describe('retention', () => {
  it('removes nothing without a policy', () => {
    assert.equal(keptOf(3, {}).length, 72);
  });

  it('ignores a keep without counts, instead of deleting all but the newest backup', () => {
    for (const keep of [{}, { daily: undefined, weekly: undefined }]) {
      assert.equal(keptOf(3, { keep }).length, 72);
      assert.equal(keptOf(3, { keep, maxBackups: 5 }).length, 5);
    }
  });

  it('enforces the maximum count and the maximum age', () => {
    assert.equal(keptOf(3, { maxBackups: 5 }).length, 5);
    assert.equal(keptOf(3, { maxAgeMs: 10 * HOUR_MS }).length, 11);
    assert.equal(keptOf(3, { maxAgeMs: 10 * HOUR_MS, maxBackups: 3 }).length, 3);
  });

  it('keeps the last backup of each hour, day, week and month', () => {
    assert.deepEqual(keptOf(40, { keep: { hourly: 2, daily: 3, weekly: 2, monthly: 2 } }), [
      '2026-03-31T12',
      '2026-03-31T11',
      '2026-03-30T23',
      '2026-03-29T23',
      '2026-02-28T23',
    ]);
  });

  it('never removes the newest backup, for any policy', () => {
    const policy = fc.record({
      maxBackups: fc.option(fc.integer({ min: 1, max: 9 }), { nil: undefined }),
      maxAgeMs: fc.option(fc.integer({ min: 1, max: 100 * HOUR_MS }), { nil: undefined }),
      keep: fc.option(fc.record({ daily: fc.integer({ min: 1, max: 5 }) }), { nil: undefined }),
    });
    const times = fc.array(fc.integer({ min: 0, max: NOW_MS }), { minLength: 1, maxLength: 50 });
    fc.assert(
      fc.property(times, policy, (taken, rules) => {
        const backups = taken.toSorted((a, b) => b - a).map((takenAtMs) => ({ takenAtMs }));
        const expired = expiredBackups(backups, rules, NOW_MS);
        assert.ok(expired.length < backups.length);
        assert.ok(expired.every((backup) => backup !== backups[0]));
      }),
    );
  });
});
