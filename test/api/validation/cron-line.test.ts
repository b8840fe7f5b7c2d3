import assert from 'node:assert/strict';
import { test } from 'node:test';
import { parseCronLine } from '../../../src/api/validation/cron-line.ts';
import { CRON_LINES } from '../cron-cases.ts';

test('a cron expression is translated into syntax that Kubernetes accepts', () => {
  assert.deepEqual(
    CRON_LINES.map(([typed]) => [typed, parseCronLine(typed).line]),
    CRON_LINES,
  );
  assert.equal(parseCronLine('CRON_TZ=Asia/Tokyo 0 2 * * *').timeZone, 'Asia/Tokyo');
});
