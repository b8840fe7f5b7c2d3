import assert from 'node:assert/strict';
import { it } from 'node:test';
import { describeIgnoredSettings } from '../../../src/adapters/etcd/settings-ignored-by-old-etcd.ts';
import { versionOf } from '../../support/render-input-fixture.ts';

const SETTINGS = { extraArgs: { 'tls-min-version': 'TLS1.3', 'max-txn-ops': '9' }, peerName: 'root' };

it('names each setting that an old patch release ignores, and the first release that supports it', () => {
  const [peerName = '', extraArg = '', ...others] = describeIgnoredSettings(versionOf('3.5.7'), SETTINGS);
  assert.match(peerName, /3\.5\.7 .*peer port.*3\.5\.14 .*\broot\b/);
  assert.match(extraArg, /3\.5\.7 .*tls-min-version.*3\.5\.8 /);
  assert.deepEqual(others, []);
  assert.equal(describeIgnoredSettings(versionOf('3.5.13'), SETTINGS).length, 1);
});

it('reports nothing for newer releases, or if the settings are not used', () => {
  for (const version of ['3.5.14', '3.6.0', '3.7.0']) {
    assert.deepEqual(describeIgnoredSettings(versionOf(version), SETTINGS), []);
  }
  assert.deepEqual(describeIgnoredSettings(versionOf('3.5.0'), { extraArgs: {}, peerName: undefined }), []);
});
