import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import type { EtcdClusterSpec } from '../../src/api/types/etcd-cluster.ts';
import { agentVolumeBytes, emptyDirLimitOf } from '../../src/resources/pod-volumes.ts';

const GIBIBYTE = 1024 ** 3;

function ephemeral(size: string, limits: Readonly<Record<string, string>> = {}): EtcdClusterSpec {
  return { storage: { medium: 'Ephemeral', size }, resources: { limits } };
}

describe('the volume size that is passed to the agent', () => {
  it('is omitted if the volume fits the quota, so that the Pods do not change', () => {
    assert.equal(agentVolumeBytes({}), undefined);
    assert.equal(
      agentVolumeBytes({ storage: { size: '50Gi' }, etcd: { quotaBackendBytes: '8Gi' } }),
      undefined,
    );
  });

  it('is set if the volume is too small for the configured or default quota', () => {
    assert.equal(agentVolumeBytes({ storage: { size: '1Gi' } }), GIBIBYTE);
    assert.equal(
      agentVolumeBytes({ storage: { size: '20Gi' } }, GIBIBYTE),
      GIBIBYTE,
      'while the volume is expanding',
    );
    assert.equal(agentVolumeBytes({ etcd: { quotaBackendBytes: '8Gi' } }), 10 * GIBIBYTE);
  });

  it('is always set for an emptyDir, which uses the node’s file system', () => {
    assert.equal(agentVolumeBytes(ephemeral('100Gi')), 100 * GIBIBYTE);
  });

  it('does not exceed the Pod’s ephemeral-storage limit', () => {
    assert.equal(agentVolumeBytes(ephemeral('4Gi', { 'ephemeral-storage': '1Gi' })), GIBIBYTE);
  });
});

describe('the limit of an emptyDir', () => {
  it('leaves a margin for a WAL that grows faster than etcd purges it, to avoid an eviction', () => {
    assert.equal(emptyDirLimitOf(ephemeral('512Mi')), '4608Mi');
  });
});
