/** A client that keeps its token across a restore must get an error at once, so that it authenticates again. */

import assert from 'node:assert/strict';
import { join } from 'node:path';
import { test } from 'node:test';
import { restoreSnapshot } from '../../src/adapters/etcd/etcdutl.ts';
import { aStoreDirectory } from '../adapters/backup-store/store-directory-fixture.ts';
import { startEtcd } from '../support/etcd-process.ts';
import { etcdutlOf } from '../support/installed-etcd.ts';
import { claimLoopbackAddresses } from '../support/loopback-address.ts';
import { TRIED_ETCD_VERSIONS } from '../support/tried-etcd-versions.ts';

for (const version of TRIED_ETCD_VERSIONS) {
  test(`etcd ${version} rejects the tokens from before each of two restores`, {
    timeout: 120_000,
  }, async (t) => {
    await using addresses = await claimLoopbackAddresses();
    const directory = aStoreDirectory();
    const start = (name: string) =>
      startEtcd({
        version,
        address: addresses.of(0),
        dataDirectory: join(directory, name),
        signal: t.signal,
      });
    let etcd = await start('0');
    t.after(() => etcd.stop('SIGKILL'));
    const post = async (path: string, body: object, token?: string) => {
      const headers = { connection: 'close', ...(token === undefined ? {} : { authorization: token }) };
      const response = await fetch(`${etcd.clientUrl}/v3/${path}`, {
        method: 'POST',
        body: JSON.stringify(body),
        headers,
        signal: t.signal,
      });
      return (await response.json()) as {
        token?: string;
        message?: string;
        count?: string;
        header?: { revision: string };
      };
    };
    const logIn = async () => (await post('auth/authenticate', { name: 'root', password: 'secret' })).token;
    const key = btoa('key');
    await post('kv/put', { key });
    await post('auth/user/add', { name: 'root', password: 'secret' });
    await post('auth/user/grant', { user: 'root', role: 'root' });
    await post('auth/enable', {});
    for (const generation of [1, 2]) {
      let token = await logIn();
      for (let write = 0; write < 20; write++) {
        await post('kv/put', { key }, token);
      }
      token = await logIn();
      const revision = BigInt((await post('kv/range', { key }, token)).header?.revision ?? '');
      await etcd.stop();
      const restore = {
        file: join(directory, String(generation - 1), 'member', 'snap', 'db'),
        dataDirectory: join(directory, String(generation)),
        memberName: 'm0',
        peerUrl: etcd.peerUrl,
        token: `restore-${generation}`,
        revision,
        bumpsRevision: true,
        skipsHashCheck: true,
      };
      await restoreSnapshot(await etcdutlOf(version, t.signal), restore, t.signal);
      etcd = await start(String(generation));
      assert.match((await post('kv/range', { key }, token)).message ?? '', /invalid auth token/);
      await etcd.stop();
      etcd = await start(String(generation));
      assert.equal((await post('kv/range', { key }, await logIn())).count, '1');
    }
    await etcd.stop();
  });
}
