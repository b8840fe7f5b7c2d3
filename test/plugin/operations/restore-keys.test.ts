import assert from 'node:assert/strict';
import { test } from 'node:test';
import { pinned } from '../../../src/plugin/operations/restore-keys.ts';
import type { AnyModel } from '../../support/any-object.ts';

test('a restore of keys gets the revision of its preview, although a time can select another one later', () => {
  const backup: AnyModel = { spec: { schedule: '@daily' } };
  const selection: AnyModel = { history: 'a1', revision: 7 };
  for (const pointInTime of [undefined, { time: '2026-03-01T12:00:00Z' }]) {
    assert.deepEqual(pinned({ backup, pointInTime }, selection), {
      backup,
      history: 'a1',
      pointInTime: { revision: 7 },
    });
  }
});
