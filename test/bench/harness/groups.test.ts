import assert from 'node:assert/strict';
import { test } from 'node:test';
import { runGroups } from '../../../bench/harness/groups.ts';

const TABLE = { title: 'A title', notes: [], figures: [] };
const log = (): void => undefined;

test('assigns each failure to its group, and continues after a group that throws', async (t) => {
  const context = { runs: 1, log, signal: t.signal };
  const { groups, problems } = await runGroups(context, ['form', 'scale', 'roll'], async (name, group) => {
    if (name === 'scale') {
      throw new Error('no etcd');
    }
    if (name === 'form') {
      group.reportFailure('no leader');
    }
    return TABLE;
  });
  assert.deepEqual(groups, [
    { group: 'form', ...TABLE, problems: ['no leader'] },
    { group: 'roll', ...TABLE, problems: [] },
  ]);
  assert.equal(problems.length, 2);
  assert.equal(problems[0], 'form: no leader');
  assert.match(problems[1] ?? '', /^scale: .*no etcd$/);
});

test('throws the abort reason instead of reporting a failed group', async () => {
  const context = { runs: 1, log, signal: AbortSignal.abort(new Error('interrupted')) };
  await assert.rejects(
    runGroups(context, ['form'], () => Promise.reject(new Error('other'))),
    /interrupted/,
  );
});
