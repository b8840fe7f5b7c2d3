import assert from 'node:assert/strict';
import { it } from 'node:test';
import { DEFAULT_ETCD_OPTIONS } from '../../src/model/etcd-options.ts';
import { fitOptionsToMemory } from '../../src/model/memory-budget.ts';

const GIBIBYTE = 1024 ** 3;

it('the raft log of 100 kB writes takes at most 40% of the default memory limit', () => {
  assert.deepEqual(fitOptionsToMemory(GIBIBYTE, { extraArgs: {} }, 6), {
    snapshotCount: 2_097,
    extraArgs: { 'snapshot-catchup-entries': '2097' },
  });
});

it("the memory limit changes neither the user's values, nor defaults that fit", () => {
  const own = { snapshotCount: 50_000, extraArgs: { 'snapshot-catchup-entries': '9000' } };
  assert.deepEqual(fitOptionsToMemory(GIBIBYTE, own, 6), own);
  assert.deepEqual(fitOptionsToMemory(8 * GIBIBYTE, DEFAULT_ETCD_OPTIONS, 6), DEFAULT_ETCD_OPTIONS);
  assert.deepEqual(fitOptionsToMemory(undefined, DEFAULT_ETCD_OPTIONS, 5), DEFAULT_ETCD_OPTIONS);
});
