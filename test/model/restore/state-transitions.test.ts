import assert from 'node:assert/strict';
import { it } from 'node:test';
import { NO_RESTORES } from '../../../src/chart/restore-requests.ts';
import { withFinished } from '../../../src/model/restore/state-transitions.ts';

const entry = (name: string, outcome: 'Completed' | 'Failed') => ({
  name,
  uid: name,
  specDigest: '',
  outcome,
  reason: outcome,
  message: 'text',
  at: '2026-01-01T00:00:00.000Z',
  data: { revision: 1, startRevision: 1, bytes: 1 },
});

it('keeps the details of the last completed restore, although many waiting restores fail before its status is written', () => {
  const failed = ['a', 'b', 'c', 'd', 'e', 'f'].map((name) => entry(name, 'Failed'));
  const entries = [entry('earlier', 'Completed'), entry('last', 'Completed'), ...failed];

  const { history } = entries.reduce((record, each) => withFinished(record, each), NO_RESTORES);

  const detailed = history.flatMap(({ name, data, message }) => (message && data ? [name] : []));
  assert.deepEqual(detailed, ['last', 'b', 'c', 'd', 'e', 'f']);
});
