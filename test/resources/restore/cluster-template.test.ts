import assert from 'node:assert/strict';
import { it } from 'node:test';
import { clientSecretsOf } from '../../../src/resources/backup/client-secrets.ts';
import { mergeTemplate } from '../../../src/resources/restore/cluster-template.ts';

it('merges the fields of a site into the stored spec, and drops the operations of the original', () => {
  const stored = {
    size: 0,
    pause: true,
    recovery: { generation: 2, from: 'Survivor' },
    storage: { size: '20Gi', storageClassName: 'east' },
    podTemplate: { nodeSelector: { zone: 'east' }, spec: { anything: [{ goes: true }] } },
  };
  const overrides = {
    storage: { storageClassName: 'west' },
    podTemplate: { nodeSelector: null },
  };
  assert.deepEqual(mergeTemplate(stored, overrides), {
    storage: { size: '20Gi', storageClassName: 'west' },
    podTemplate: { spec: { anything: [{ goes: true }] } },
  });
});

it('empties a map without null, which kubectl apply drops', () => {
  const stored = { podTemplate: { nodeSelector: { zone: 'east' } } };
  assert.deepEqual(mergeTemplate(stored, { podTemplate: { nodeSelector: { $patch: 'delete' } } }), {
    podTemplate: { nodeSelector: {} },
  });
});

it('names a field that is unknown or invalid', () => {
  for (const [stored, overrides, expected] of [
    [{}, { storage: { storageClass: 'west' } }, /"spec.storage.storageClass" is not a field/],
    [{ security: { auth: { users: [{ name: 'a', newer: 1 }] } } }, {}, /users\[\].newer" is not a field/],
    [{ size: 'three' }, {}, /spec.size must be an integer/],
    [{}, { $retainKeys: [] }, /unsupported patch directive/],
    [{}, { migration: { endpoints: ['http://etcd:2379'] } }, /migration cannot be combined/],
  ] as const) {
    assert.match(String(mergeTemplate(stored, overrides)), expected);
  }
});

it('lists the Secrets that clients depend on', () => {
  const idsOf = (security: object) =>
    clientSecretsOf('demo', { security })
      .map(({ id }) => id)
      .join(' ');
  const users = [{ name: 'a', passwordSecret: { name: 'a' } }, { name: 'b' }];
  assert.equal(idsOf({ tls: { enabled: false, caSecret: 'unused' }, auth: { users } }), '');
  assert.equal(idsOf({ tls: {}, auth: { enabled: true, users } }), 'ca root secret/a');
  assert.equal(idsOf({ tls: { caSecret: 'own' } }), 'secret/own');
  assert.equal(idsOf({ tls: { caSecret: 'own', certificateSecret: 'leaf' } }), 'ca secret/own secret/leaf');
  const auth = {
    enabled: true,
    rootPasswordSecret: { name: 'x', key: 'p' },
    jwt: { signingKeySecret: { name: 'x', key: 'k' } },
  };
  assert.deepEqual(clientSecretsOf('demo', { security: { auth } }), [
    { id: 'secret/x', name: 'x', keys: ['p', 'k'] },
  ]);
});
