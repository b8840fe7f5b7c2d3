import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { specForVersion } from '../../src/resources/resolve-spec.ts';
import { versionOf } from '../support/render-input-fixture.ts';

describe('the spec of a cluster whose upgrade might be held back', () => {
  const image = 'registry.example/etcd@sha256:new';
  const running = 'registry.example/etcd@sha256:old';

  it('uses the configured image once the desired version may run', () => {
    const spec = specForVersion({ image, version: 'v3.7.3' }, versionOf('3.7.3'), running);
    assert.deepEqual(spec, { image, version: '3.7.3' });
  });

  it('keeps the running image while the cluster stays on its version', () => {
    const spec = specForVersion({ image, version: 'v3.7.3' }, versionOf('3.6.16'), running);
    assert.deepEqual(spec, { image: running, version: '3.6.16' });
  });

  it('uses the configured image for the default version if no version is set', () => {
    assert.equal(specForVersion({ image }, versionOf('3.6.16'), running).image, image);
  });

  it('sets no image if the image is derived from the version', () => {
    assert.deepEqual(specForVersion({ version: 'v3.7.3' }, versionOf('3.6.16'), running), {
      version: '3.6.16',
    });
  });
});
