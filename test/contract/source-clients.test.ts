/** The clients for the source of a migration authenticate with the password of root. */

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { backupApisOf } from '../../src/adapters/etcd/etcd3-connect-for-backups.ts';
import { createEtcd3SourceApi } from '../../src/adapters/etcd/etcd3-source-api.ts';
import { createSourceClients } from '../../src/adapters/etcd/etcd3-source-clients.ts';
import { DEFAULT_ETCD_VERSION } from '../../src/model/etcd-version.ts';
import { allOf } from '../jobs/byte-fixtures.ts';
import { startRealEtcd } from './real-etcd.ts';

test('the password of root gives access to the source and to its snapshots', async (t) => {
  const etcd = await startRealEtcd(t, DEFAULT_ETCD_VERSION, { 'bcrypt-cost': '4' });
  const url = etcd.clientUrl(0);
  const open = (password: string | undefined) => {
    const clients = createSourceClients({ password: async () => password, material: undefined });
    t.after(() => clients.close());
    const source = createEtcd3SourceApi(clients, { host: etcd.address(0), port: 2380 });
    return {
      ...backupApisOf(clients),
      access: () => source.checkAccess(url, t.signal),
      admin: clients.of(url),
    };
  };
  const { access, admin } = open('secret');
  assert.deepEqual(await access(), { kind: 'granted', isAuthEnabled: false });
  await (await admin.user('root').create('secret')).addRole('root');
  await admin.auth.authEnable();

  assert.equal((await open(undefined).access()).kind, 'denied');
  assert.equal((await open('wrong').access()).kind, 'denied');
  const root = open('secret');
  assert.deepEqual(await root.access(), { kind: 'granted', isAuthEnabled: true });
  const snapshot = await root.snapshots.snapshot(url, t.signal);
  assert.ok(snapshot.kind === 'answered');
  assert.equal((await allOf(snapshot.value.bytes)).length % 512, 32, 'the snapshot ends with its hash');
});
