import assert from 'node:assert/strict';
import { it } from 'node:test';
import { DEFAULT_ETCD_OPTIONS } from '../../src/model/etcd-options.ts';
import { fitOptionsToMemory } from '../../src/model/memory-budget.ts';

const GIBIBYTE = 1024 ** 3;
const V3_6 = { major: 3, minor: 6, patch: 0 } as const;

it('the raft log of 100 kB writes takes at most 40% of the default memory limit', () => {
  assert.deepEqual(fitOptionsToMemory(GIBIBYTE, { extraArgs: {} }, V3_6), {
    snapshotCount: 2_097,
    extraArgs: { 'snapshot-catchup-entries': '2097' },
  });
});

it("the memory limit changes neither the user's values, nor defaults that fit", () => {
  const own = { snapshotCount: 50_000, extraArgs: { 'snapshot-catchup-entries': '9000' } };
  assert.deepEqual(fitOptionsToMemory(GIBIBYTE, own, V3_6), own);
  assert.deepEqual(fitOptionsToMemory(8 * GIBIBYTE, DEFAULT_ETCD_OPTIONS, V3_6), DEFAULT_ETCD_OPTIONS);
  assert.deepEqual(fitOptionsToMemory(undefined, DEFAULT_ETCD_OPTIONS, V3_6), DEFAULT_ETCD_OPTIONS);
});

it('a flag that etcd would ignore is not set', () => {
  assert.deepEqual(
    fitOptionsToMemory(GIBIBYTE, { extraArgs: {} }, { major: 3, minor: 5, patch: 13 }).extraArgs,
    {},
  );
});
