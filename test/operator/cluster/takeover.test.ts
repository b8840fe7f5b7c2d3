import assert from 'node:assert/strict';
import { it } from 'node:test';
import { REVOKE_TAKEOVER_ANNOTATION } from '../../../src/api/annotations.ts';
import { withTakeover } from '../../../src/cluster/desired-spec.ts';
import { readCluster } from '../../../src/resources/read/parse-cluster-resource.ts';

const MARK = { clusterID: 'a1', time: '2026-03-01T12:00:00Z', revision: 7 };
const STOP = { size: 3, onSuperseded: 'Stop' };

/** Returns whether the cluster is superseded, and its size. */
function observe(spec: object, found?: typeof MARK, status = {}, revoked = '') {
  const metadata = {
    name: 'demo',
    uid: 'u',
    resourceVersion: '1',
    annotations: { [REVOKE_TAKEOVER_ANNOTATION]: revoked },
  };
  const schedule = { name: 'nightly', lastSuccessMs: 0, lastVerifiedMs: 0, late: undefined, takeover: found };
  const { takeover, cluster } = withTakeover(
    readCluster({ metadata, spec, status: { clusterID: 'a1', ...status } }),
    [schedule],
  );
  return [takeover !== undefined, cluster.spec.size];
}

it('stops a cluster only on request, for a mark with its cluster ID, and never at the cost of its data', () => {
  assert.deepEqual(observe(STOP, MARK), [true, 0]);
  assert.deepEqual(observe(STOP), [false, 3]);
  assert.deepEqual(observe({ size: 3 }, MARK), [true, 3]);
  assert.deepEqual(observe(STOP, { ...MARK, clusterID: 'b2' }), [false, 3]);
  assert.deepEqual(observe({ ...STOP, storage: { medium: 'Ephemeral' } }, MARK), [true, 3]);
});

it('stays stopped without a schedule, until the mark is revoked', () => {
  assert.deepEqual(observe(STOP, undefined, { takeover: MARK }), [true, 0]);
  assert.deepEqual(observe(STOP, MARK, { takeover: MARK }, MARK.time), [false, 3]);
  assert.deepEqual(
    observe(STOP, MARK, {}, '2026-04-01T12:00:00Z'),
    [false, 3],
    'an older mark in another bucket',
  );
  assert.deepEqual(observe(STOP, MARK, {}, 'yes'), [true, 0]);
  assert.deepEqual(observe(STOP, { ...MARK, time: '2026-04-01T12:00:00Z' }, {}, MARK.time), [true, 0]);
  assert.deepEqual(observe(STOP, MARK, { takeover: MARK, clusterID: 'c3' }), [false, 3]);
});
