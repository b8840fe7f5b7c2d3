import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import type { EtcdClusterSpec } from '../../../../src/api/types/etcd-cluster.ts';
import type { EtcdVersion } from '../../../../src/model/etcd-version.ts';
import { withSpec, withVersion } from '../../../../src/operator/cluster/plan/configuration.ts';
import { anObservedCluster } from '../../../support/observed-cluster-fixture.ts';
import { version as versionOf } from '../../../support/observed-objects-fixture.ts';

/** Returns the spec for running `to`, if the template has that version and `templateImage`. */
function specFor(spec: EtcdClusterSpec, to: EtcdVersion, templateImage: string | undefined): EtcdClusterSpec {
  return withVersion(
    withSpec(anObservedCluster().set({ templateVersion: to, templateImage }).observed, spec),
    to,
  );
}

describe('the spec of a cluster whose upgrade might be held back', () => {
  const image = 'registry.example/etcd@sha256:new';
  const running = 'registry.example/etcd@sha256:old';

  it('uses the configured image once the desired version may run', () => {
    const spec = specFor({ image, version: 'v3.7.3' }, versionOf('3.7.3'), running);
    assert.deepEqual(spec, { image, version: '3.7.3' });
  });

  it('keeps the running image while the cluster stays on its version', () => {
    const spec = specFor({ image, version: 'v3.7.3' }, versionOf('3.6.16'), running);
    assert.deepEqual(spec, { image: running, version: '3.6.16' });
  });

  it('uses the configured image for the default version if no version is set', () => {
    assert.equal(specFor({ image }, versionOf('3.6.16'), running).image, image);
  });

  it('sets no image if the image is derived from the version', () => {
    assert.deepEqual(specFor({ version: 'v3.7.3' }, versionOf('3.6.16'), running), {
      version: '3.6.16',
    });
  });

  it('holds back only the options that the running version lacks', () => {
    const spec = {
      version: '3.6.16',
      etcd: { extraArgs: { 'log-format': 'console', 'max-txn-ops': '256' } },
    };
    assert.deepEqual(specFor(spec, versionOf('3.5.35'), running).etcd, {
      extraArgs: { 'max-txn-ops': '256' },
    });
    assert.deepEqual(specFor(spec, versionOf('3.6.16'), running).etcd, spec.etcd);
  });
});
