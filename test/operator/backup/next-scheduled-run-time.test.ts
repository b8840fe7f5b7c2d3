import assert from 'node:assert/strict';
import { test } from 'node:test';
import { nextRunMs } from '../../../src/operator/backup/next-scheduled-run-time.ts';
import { CRON_LINES } from '../../api/cron-cases.ts';

const CASES: readonly (readonly [
  line: string,
  zone: string | undefined,
  after: string,
  next: string | undefined,
])[] = [
  ['0 2 * * 7', undefined, '2026-03-02T00:00Z', '2026-03-08T02:00Z'],
  ['* * * * *', undefined, '2026-03-02T00:00Z', '2026-03-02T00:01Z'],
  ['0 2 * * *', 'Asia/Tokyo', '2026-03-02T00:00Z', '2026-03-02T17:00Z'],
  ['CRON_TZ=Asia/Tokyo @daily', undefined, '2026-03-02T00:00Z', '2026-03-02T15:00Z'],
  ['@every 6h', undefined, '2026-03-02T00:10Z', '2026-03-02T06:10Z'],
  ['5/20 * ? * *', undefined, '2026-03-02T00:06Z', '2026-03-02T00:25Z'],
  // If both fields of days are restricted, either may match. A step counts as a restriction.
  ['0 0 15 * wed', undefined, '2026-03-02T00:00Z', '2026-03-04T00:00Z'],
  ['0 0 */10 * wed', undefined, '2026-03-02T00:00Z', '2026-03-04T00:00Z'],
  ['0 0 1-31 * wed', undefined, '2026-03-02T00:00Z', '2026-03-03T00:00Z'],
  // Berlin has no 02:30 on 29 March 2026.
  ['30 2 * * *', 'Europe/Berlin', '2026-03-28T12:00Z', '2026-03-30T00:30Z'],
  ['0 0 29 2 *', undefined, '2026-03-02T00:00Z', '2028-02-29T00:00Z'],
  ['0 0 30 2 *', undefined, '2026-03-02T00:00Z', undefined],
];

test('the next run is the one that Kubernetes starts', () => {
  for (const [line, zone, after, next] of CASES) {
    assert.equal(nextRunMs(line, zone, Date.parse(after)), next && Date.parse(next), line);
  }
  assert.ok(CRON_LINES.every(([typed]) => nextRunMs(typed, undefined, 0) !== undefined));
});
