import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import type { EtcdClusterStatus } from '../../../../src/api/types/cluster-status.ts';
import type { EtcdCluster } from '../../../../src/api/types/etcd-cluster.ts';
import { UncachedWrites } from '../../../../src/operator/cluster/observe/track-uncached-writes.ts';

const WRITTEN_AT_MS = Date.parse('2026-01-02T03:04:05Z');

function aCluster(resourceVersion: string, status?: EtcdClusterStatus, uid = 'uid-1'): EtcdCluster {
  return {
    apiVersion: 'etcd.etcd.io/v1alpha1',
    kind: 'EtcdCluster',
    metadata: { name: 'demo', namespace: 'ns', uid, resourceVersion },
    spec: {},
    ...(status === undefined ? {} : { status }),
  };
}

function written(
  own: UncachedWrites,
  resourceVersion: string,
  status: EtcdClusterStatus,
  uid = 'uid-1',
): void {
  own.recordStatus({ metadata: { name: 'demo', uid, resourceVersion } }, status, WRITTEN_AT_MS);
}

describe('a written status', () => {
  it('replaces the status of an older cached object, but not of a newer one', () => {
    const own = new UncachedWrites();
    written(own, '20', { phase: 'Running' });
    assert.equal(own.latest(aCluster('9', { phase: 'Creating' })).status?.phase, 'Running');
    assert.equal(own.latest(aCluster('20', { phase: 'Running' })).status?.phase, 'Running');
  });

  it('leaves the cached spec and metadata unchanged', () => {
    const own = new UncachedWrites();
    written(own, '20', { phase: 'Running' });
    const { metadata, spec } = own.latest({ ...aCluster('9'), spec: { size: 5 } });
    assert.deepEqual([metadata.resourceVersion, spec.size], ['9', 5]);
  });

  it('does not apply to another cluster with the same name', () => {
    const own = new UncachedWrites();
    written(own, '20', { phase: 'Running' });
    assert.equal(own.latest(aCluster('9', undefined, 'uid-2')).status, undefined);
  });

  it('is ignored if the resource versions are not numbers and so cannot be compared', () => {
    const own = new UncachedWrites();
    written(own, 'b', { phase: 'Running' });
    assert.equal(own.latest(aCluster('a', { phase: 'Creating' })).status?.phase, 'Creating');
  });

  it('compares resource versions as numbers of any length', () => {
    const own = new UncachedWrites();
    written(own, '10000000000000000001', { phase: 'Running' });
    assert.equal(own.latest(aCluster('10000000000000000000', {})).status?.phase, 'Running');
    assert.equal(own.latest(aCluster('10000000000000000002', {})).status?.phase, undefined);
  });

  it('has the time of the write', () => {
    const own = new UncachedWrites();
    written(own, '20', { phase: 'Running' });
    assert.equal(own.statusWrittenMs(), WRITTEN_AT_MS);
  });
});

describe('a Pod whose deletion was accepted', () => {
  const pod = (uid: string, deleting = false) => ({ uid, deleting });

  it('counts as deleting until the cache shows the deletion, and does not affect other Pods', () => {
    const own = new UncachedWrites();
    own.recordRemoval('b');
    assert.deepEqual(own.withRemovals([pod('a'), pod('b')]), [pod('a'), pod('b', true)]);
    assert.deepEqual(own.withRemovals([pod('a'), pod('b', true)]), [pod('a'), pod('b', true)]);
  });

  it('is forgotten once it is gone, because its replacement has another UID', () => {
    const own = new UncachedWrites();
    own.recordRemoval('b');
    assert.deepEqual(own.withRemovals([pod('a'), pod('c')]), [pod('a'), pod('c')]);
    assert.deepEqual(own.withRemovals([pod('b')]), [pod('b')], 'the deletion is no longer recorded');
  });
});
