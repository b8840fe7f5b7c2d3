import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import {
  bytesWhileGrowing,
  planVolumeGrowth,
  volumesGrowing,
} from '../../../../src/operator/cluster/plan/plan-storage-changes.ts';
import { AnObservedCluster, anObservedCluster } from '../../../support/observed-cluster-fixture.ts';

const GIB = 1024 ** 3;

/** A cluster of three with 1 GiB volumes, whose spec requests `size`. */
function withSize(size: string | undefined): AnObservedCluster {
  return anObservedCluster(3).withSpec({ storage: size === undefined ? {} : { size } });
}

function claim(
  cluster: AnObservedCluster,
  ordinal: number,
  fields: Partial<AnObservedCluster['observed']['claims'][number]>,
): AnObservedCluster {
  const claims = cluster.observed.claims.map((each) =>
    each.ordinal === ordinal ? { ...each, ...fields } : each,
  );
  return new AnObservedCluster({ ...cluster.observed, claims });
}

function grown(cluster: AnObservedCluster): readonly string[] {
  return planVolumeGrowth(cluster.observed).claims.map(({ name }) => name);
}

describe('volume expansion', () => {
  it('sets the size from the spec on each PVC', () => {
    assert.deepEqual(planVolumeGrowth(withSize('2Gi').observed).size, '2Gi');
    assert.deepEqual(grown(withSize('2Gi')), ['data-demo-0', 'data-demo-1', 'data-demo-2']);
  });

  it('skips PVCs that request that size or more', () => {
    assert.deepEqual(grown(withSize('1Gi')), []);
    assert.deepEqual(grown(claim(withSize('2Gi'), 1, { requestedBytes: 3 * GIB })), [
      'data-demo-0',
      'data-demo-2',
    ]);
  });

  it('skips PVCs that are unbound or being deleted', () => {
    const unbound = claim(withSize('2Gi'), 0, { capacityBytes: undefined });
    assert.deepEqual(grown(claim(unbound, 2, { deleting: true })), ['data-demo-1']);
  });

  it('does nothing with ephemeral storage', () => {
    const ephemeral = anObservedCluster(3).withSpec({ storage: { medium: 'Ephemeral', size: '2Gi' } });
    assert.deepEqual(grown(ephemeral), []);
  });

  it('reports the volumes that Kubernetes has not expanded yet', () => {
    const requested = claim(withSize('2Gi'), 1, { requestedBytes: 2 * GIB });
    assert.match(volumesGrowing(requested.observed) ?? '', /expand PVC data-demo-1\./);
    assert.equal(requested.condition('Progressing'), 'True VolumesGrowing');
  });

  it('uses the smallest capacity until every member’s volume is expanded, and ignores retained volumes', () => {
    const half = claim(withSize('2Gi'), 1, { requestedBytes: 2 * GIB, capacityBytes: 2 * GIB });
    assert.equal(bytesWhileGrowing(half.observed), GIB);
    const { statefulSet } = half.observed;
    assert.ok(statefulSet !== undefined);
    const alone = { ...half.observed, statefulSet: { ...statefulSet, replicas: 0 } };
    assert.equal(bytesWhileGrowing(alone), undefined);
    assert.equal(bytesWhileGrowing(withSize('1Gi').observed), undefined);
  });

  it('is complete when every volume has the size that its PVC requests', () => {
    const done = claim(withSize('2Gi'), 1, { requestedBytes: 2 * GIB, capacityBytes: 2 * GIB });
    assert.equal(volumesGrowing(done.observed), undefined);
  });
});
