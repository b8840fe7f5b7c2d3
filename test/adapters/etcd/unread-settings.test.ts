import assert from 'node:assert/strict';
import { it } from 'node:test';
import { unreadSettings } from '../../../src/adapters/etcd/unread-settings.ts';
import { versionOf } from '../../support/a-render-input.ts';

const SETTINGS = { extraArgs: { 'tls-min-version': 'TLS1.3', 'max-txn-ops': '9' }, peerName: 'root' };

it('settings that an old patch passes over are named, with the patch that heeds them', () => {
  assert.deepEqual(unreadSettings(versionOf('3.5.7'), SETTINGS), [
    'etcd 3.5.7 lets whoever has a certificate for clients in at the peer port; 3.5.14 and newer ask for the name root.',
    'etcd 3.5.7 passes over tls-min-version; 3.5.8 and newer heed it.',
  ]);
  assert.equal(unreadSettings(versionOf('3.5.13'), SETTINGS).length, 1);
});

it('nothing is passed over by newer patches, nor where it is not asked for', () => {
  for (const version of ['3.5.14', '3.6.0', '3.7.0']) {
    assert.deepEqual(unreadSettings(versionOf(version), SETTINGS), []);
  }
  assert.deepEqual(unreadSettings(versionOf('3.5.0'), { extraArgs: {}, peerName: undefined }), []);
});
