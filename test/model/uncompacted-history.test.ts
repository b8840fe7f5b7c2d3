import assert from 'node:assert/strict';
import { it } from 'node:test';
import { isHistoryUncompacted } from '../../src/model/uncompacted-history.ts';

const HISTORY = { compactRevision: 0, keys: 100, unchangedForMs: 0 };
const DATABASE = { revision: 50_000, inUseBytes: 250, quotaBytes: 1_000 };

for (const [title, history, database, expected] of [
  ['is reported at a quarter of the quota if etcd has never compacted', {}, {}, true],
  ['is not reported below a quarter of the quota', {}, { inUseBytes: 249 }, false],
  ['is not reported if the database is mostly current data', { keys: 25_000 }, {}, false],
  ['is not reported while a client compacts', { compactRevision: 5, unchangedForMs: 300_000 }, {}, false],
  ['is reported hours after the last compaction', { compactRevision: 5, unchangedForMs: 8e6 }, {}, true],
  [
    'does not count the revisions that a restore skipped',
    { compactRevision: 1e9, unchangedForMs: 8e6 },
    { revision: 1e9 + 5 },
    false,
  ],
] as const) {
  it(`uncompacted history ${title}`, () => {
    assert.equal(isHistoryUncompacted({ ...HISTORY, ...history }, { ...DATABASE, ...database }), expected);
  });
}
