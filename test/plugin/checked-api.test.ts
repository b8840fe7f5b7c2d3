import assert from 'node:assert/strict';
import { it } from 'node:test';
import { POD } from '../../src/adapters/kube/resource-type.ts';
import { listAll } from '../../src/plugin/checked-api.ts';
import { pagedList } from '../support/paged-list.ts';

it('lists more than 10,000 objects completely', async (t) => {
  const pods = Array.from({ length: 10_600 }, (_, index) => ({ metadata: { name: `pod-${index}` } }));
  const listed = await listAll({ list: pagedList(pods) }, POD, {}, t.signal);
  assert.equal(listed.kind === 'done' && listed.value.length, pods.length);
});
