import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import type { EtcdClusterSpec } from '../../src/api/types/etcd-cluster.ts';
import { emptyDirLimitOf, toldVolumeBytes } from '../../src/resources/volume-bytes.ts';

const GIBIBYTE = 1024 ** 3;

function ephemeral(size: string, limits: Readonly<Record<string, string>> = {}): EtcdClusterSpec {
  return { storage: { medium: 'Ephemeral', size }, resources: { limits } };
}

describe('the size of its volume that an agent is told', () => {
  it('is none where the volume holds what is wanted, so that Pods stay as they are', () => {
    assert.equal(toldVolumeBytes({}), undefined);
    assert.equal(
      toldVolumeBytes({ storage: { size: '50Gi' }, etcd: { quotaBackendBytes: '8Gi' } }),
      undefined,
    );
  });

  it('is that of a volume which does not hold the quota, given or assumed', () => {
    assert.equal(toldVolumeBytes({ storage: { size: '1Gi' } }), GIBIBYTE);
    assert.equal(toldVolumeBytes({ storage: { size: '20Gi' } }, GIBIBYTE), GIBIBYTE, 'while it still grows');
    assert.equal(toldVolumeBytes({ etcd: { quotaBackendBytes: '8Gi' } }), 10 * GIBIBYTE);
  });

  it('is that of every emptyDir, whose file system is the node’s', () => {
    assert.equal(toldVolumeBytes(ephemeral('100Gi')), 100 * GIBIBYTE);
  });

  it('is no more than the Pod may take of the node', () => {
    assert.equal(toldVolumeBytes(ephemeral('4Gi', { 'ephemeral-storage': '1Gi' })), GIBIBYTE);
  });
});

describe('the limit of an emptyDir', () => {
  it('leaves room for a log that grows faster than etcd drops it: beyond it the Pod is evicted', () => {
    assert.equal(emptyDirLimitOf(ephemeral('512Mi')), '4608Mi');
  });
});
