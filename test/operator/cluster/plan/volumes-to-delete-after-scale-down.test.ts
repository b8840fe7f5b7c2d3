import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import {
  claimsToDelete,
  volumesToDelete,
} from '../../../../src/operator/cluster/plan/volumes-to-delete-after-scale-down.ts';
import { unformed } from '../../../support/member-view-fixture.ts';
import { type AnObservedCluster, anObservedCluster } from '../../../support/observed-cluster-fixture.ts';
import { aRow } from '../../../support/observed-objects-fixture.ts';

const DELETE = { storage: { retentionPolicy: { whenScaled: 'Delete' } } } as const;
const three = anObservedCluster(3).withSpec(DELETE);
/** Member 2 has left, and its volume still exists. */
const left = anObservedCluster(2)
  .withSpec(DELETE)
  .withClaims(0, 1, 2)
  .set({ volumesToDelete: [2] });

const deleted = ({ observed }: AnObservedCluster): readonly number[] =>
  claimsToDelete(observed).map(({ ordinal }) => ordinal);

describe('the volumes of members that a scale-down removes', () => {
  it('are marked during the scale-down, until they are needed again or the policy retains them', () => {
    assert.deepEqual(volumesToDelete(three.observed, 1), [1, 2]);
    assert.deepEqual(volumesToDelete(left.observed, 1), [1, 2]);
    assert.deepEqual(volumesToDelete(left.observed, 3), []);
    assert.deepEqual(volumesToDelete(anObservedCluster(3).observed, 1), []);
  });

  it('are not marked if no member leaves: in hibernation, and before formation', () => {
    assert.deepEqual(volumesToDelete(three.observed, 0), []);
    assert.deepEqual(volumesToDelete(three.recorded(unformed()).observed, 1), []);
  });

  it('are deleted once their members have left a fully healthy cluster', () => {
    assert.deepEqual(deleted(left), [2]);
  });

  for (const [why, observed] of [
    ['a remaining member is not a healthy voter', left.starting(0)],
    ['a remaining member is a learner', left.learner(0)],
    ['a departed member is still listed', left.listing(aRow(0), aRow(1), aRow(2))],
    ['the cluster has not reached the desired size', left.withSpec({ ...DELETE, size: 1 })],
    ['the cluster is scaling up again', left.withSpec({ ...DELETE, size: 3 })],
    ['no voter reports the member list', left.withUnreachableAgents(0, 1)],
    [
      'the policy was changed to Retain',
      left.withSpec({ storage: { retentionPolicy: { whenScaled: 'Retain' } } }),
    ],
    ['they are not marked, because they predate the scale-down', left.set({ volumesToDelete: [] })],
  ] as const) {
    it(`are retained while ${why}`, () => assert.deepEqual(deleted(observed), []));
  }
});
