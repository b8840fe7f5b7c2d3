import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { claimsToDelete, volumesToDelete } from '../../../../src/operator/cluster/plan/scaled-volumes.ts';
import { unformed } from '../../../support/a-member-view.ts';
import { type AnObservedCluster, anObservedCluster, aRow } from '../../../support/an-observed-cluster.ts';

const DELETE = { storage: { retentionPolicy: { whenScaled: 'Delete' } } } as const;
const three = anObservedCluster(3).wanting(DELETE);
/** Member 2 has left, and its volume is still there. */
const left = anObservedCluster(2)
  .wanting(DELETE)
  .claiming(0, 1, 2)
  .set({ volumesToDelete: [2] });

const deleted = ({ observed }: AnObservedCluster): readonly number[] =>
  claimsToDelete(observed).map(({ ordinal }) => ordinal);

describe('the volumes of members that are scaled away', () => {
  it('are noted as they are sent away, and until they are wanted again or kept', () => {
    assert.deepEqual(volumesToDelete(three.observed, 1), [1, 2]);
    assert.deepEqual(volumesToDelete(left.observed, 1), [1, 2]);
    assert.deepEqual(volumesToDelete(left.observed, 3), []);
    assert.deepEqual(volumesToDelete(anObservedCluster(3).observed, 1), []);
  });

  it('are not noted where nobody leaves: in hibernation, and before there is a cluster', () => {
    assert.deepEqual(volumesToDelete(three.observed, 0), []);
    assert.deepEqual(volumesToDelete(three.recorded(unformed()).observed, 1), []);
  });

  it('are deleted once their members have left a whole cluster', () => {
    assert.deepEqual(deleted(left), [2]);
  });

  for (const [why, observed] of [
    ['one that stays is no healthy voter', left.starting(0)],
    ['one that stays is a learner', left.learner(0)],
    ['one that left is still listed', left.listing(aRow(0), aRow(1), aRow(2))],
    ['the way to the wanted size is not over', left.wanting({ ...DELETE, size: 1 })],
    ['it is to grow again', left.wanting({ ...DELETE, size: 3 })],
    ['no voter says who is a member', left.silent(0, 1)],
    ['it is kept after all', left.wanting({ storage: { retentionPolicy: { whenScaled: 'Retain' } } })],
    ['nobody noted it, since it was there before', left.set({ volumesToDelete: [] })],
  ] as const) {
    it(`are kept while ${why}`, () => assert.deepEqual(deleted(observed), []));
  }
});
