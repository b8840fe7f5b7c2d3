import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { parseCronLine } from '../../../src/api/validation/cron-line.ts';
import { CronSpread } from '../../../src/operator/objects/cron-spread.ts';

const keysOf = (count: number) => Array.from({ length: count }, (_, index) => `ns/c${index}`);

function shared(line: string, count: number) {
  const woken: string[] = [];
  const spread = new CronSpread((key) => woken.push(key));
  for (const key of keysOf(count)) {
    spread.set(key, { line, timeZone: undefined });
  }
  return { spread, woken, lines: () => keysOf(count).map((key) => spread.lineOf(key, line)) };
}

describe('a shared schedule', () => {
  it('is unchanged for ten objects', () => {
    assert.deepEqual(new Set(shared('@daily', 10).lines()), new Set(['@daily']));
  });

  for (const [line, distinct] of [
    ['0 2 * * *', 30],
    ['@hourly', 30],
    ['*/15 * * * mon-fri', 15],
    ['10,12 3 1 */2 7', 2],
    ['CRON_TZ=Europe/Berlin 55 23 * * *', 5],
    ['59 23 * * *', 1],
    ['* * * * *', 1],
    ['@every 1h', 1],
  ] as const) {
    it(`"${line}" becomes ${distinct} schedules that differ only by a delay within the hour`, () => {
      const lines = new Set(shared(line, 1_000).lines());
      assert.equal(lines.size, distinct);
      const given = parseCronLine(line);
      for (const moved of [...lines].filter((each) => each !== line).map(parseCronLine)) {
        assert.ok('fields' in moved && 'fields' in given);
        assert.deepEqual([moved.timeZone, moved.fields.slice(1)], [given.timeZone, given.fields.slice(1)]);
        const delays = new Set(moved.fields[0]?.map((minute, at) => minute - Number(given.fields[0]?.[at])));
        assert.ok(delays.size === 1 && [...delays].every((delay) => delay > 0 && delay < 30));
      }
    });
  }

  it('keeps the delay of each object when more objects join', () => {
    assert.deepEqual(shared('0 2 * * *', 500).lines().slice(0, 11), shared('0 2 * * *', 11).lines());
  });

  it('includes other spellings of the same times, but not other time zones', () => {
    const { spread, woken } = shared('@daily', 10);
    spread.set('ns/tokyo', { line: '@daily', timeZone: 'Asia/Tokyo' });
    assert.deepEqual(woken, []);
    spread.set('ns/c10', { line: '0 0 * * *', timeZone: 'Etc/UTC' });
    assert.deepEqual(woken.splice(0), keysOf(11));
    spread.set('ns/c10', undefined);
    assert.deepEqual(woken, keysOf(10));
  });
});
