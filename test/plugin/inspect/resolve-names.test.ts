import assert from 'node:assert/strict';
import { test } from 'node:test';
import { nearestName } from '../../../src/plugin/inspect/resolve-names.ts';

test('suggests a name only for a typo, a prefix or a Pod name', () => {
  const names = ['demo', 'events', 'orders-prod'];
  const cases = {
    dmeo: 'demo',
    event: 'events',
    orders: 'orders-prod',
    'demo-2': 'demo',
    x: undefined,
    backups: undefined,
  };
  for (const [typed, meant] of Object.entries(cases)) {
    assert.equal(nearestName(typed, names), meant, typed);
  }
  assert.equal(nearestName('demo', []), undefined);
});
