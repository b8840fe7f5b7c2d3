/** etcd and `signingKeyProblem` must agree on which keys can sign JWTs. */

import assert from 'node:assert/strict';
import { createPublicKey } from 'node:crypto';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, it, type TestContext } from 'node:test';
import { createEtcd3SourceApi } from '../../src/adapters/etcd/etcd3-source-api.ts';
import { createSourceClients } from '../../src/adapters/etcd/etcd3-source-clients.ts';
import type { SignMethod } from '../../src/api/types/jwt-spec.ts';
import { newSigningKey, signingKeyProblem } from '../../src/cluster/auth/signing-keys.ts';
import { SIGNING_KEY_DIRECTORY } from '../../src/resources/container-paths.ts';
import { etcdOptionsOf, SIGN_METHODS, SIGNING_KEY_FILE } from '../../src/resources/token-signing-key.ts';
import { aStoreDirectory } from '../adapters/backup-store/store-directory-fixture.ts';
import { startEtcd } from '../support/etcd-process.ts';
import { claimLoopbackAddresses } from '../support/loopback-address.ts';
import { realCa } from '../support/real-cas.ts';
import { TRIED_ETCD_VERSIONS } from '../support/tried-etcd-versions.ts';

const RSA = realCa('cfssl-rsa').key;
const P_256 = realCa('kubeadm-ecdsa').key;

const KEYS: readonly (readonly [what: string, method: SignMethod, key: string, isUsable: boolean])[] = [
  ...SIGN_METHODS.map((method) => ['a generated key', method, newSigningKey(method), true] as const),
  ['a key in PKCS #1', 'RS256', RSA, true],
  ['a key in SEC 1', 'ES256', P_256, true],
  ['a key after its parameters', 'ES384', realCa('openssl-ecdsa').key, false],
  ['a key of another curve', 'ES384', P_256, false],
  ['a key of another type', 'RS256', P_256, false],
  ['a public key', 'RS256', String(createPublicKey(RSA).export({ type: 'spki', format: 'pem' })), false],
  ['an empty key', 'HS256', '', false],
];

/** Starts etcd with the flag that the operator sets, and enables authentication. */
async function startWithKey(t: TestContext, version: string, signMethod: SignMethod, key: string) {
  const addresses = await claimLoopbackAddresses();
  t.after(() => addresses[Symbol.asyncDispose]());
  const directory = aStoreDirectory();
  writeFileSync(join(directory, SIGNING_KEY_FILE), key);
  const jwt = { signingKeySecret: { name: 'key' }, signMethod, ttl: '1h30m' };
  const flag = etcdOptionsOf({ security: { auth: { enabled: true, jwt } } })?.extraArgs?.['auth-token'] ?? '';
  const extraConfig = { 'auth-token': flag.replace(SIGNING_KEY_DIRECTORY, directory), 'bcrypt-cost': 4 };
  const [address, dataDirectory] = [addresses.of(0), join(directory, 'data')];
  const start = async () => {
    const etcd = await startEtcd({ version, address, dataDirectory, extraConfig, signal: t.signal });
    t.after(() => etcd.stop('SIGKILL'));
    return etcd;
  };
  const etcd = await start();
  const post = async (path: string, body: object, authorization?: string) => {
    const headers = { connection: 'close', ...(authorization && { authorization }) };
    const request = { method: 'POST', body: JSON.stringify(body), headers, signal: t.signal };
    const answer = Object(await (await fetch(`${etcd.clientUrl}/v3/${path}`, request)).json());
    assert.equal(answer.message, undefined);
    return answer;
  };
  await post('auth/user/add', { name: 'root', password: 'secret' });
  await post('auth/user/grant', { user: 'root', role: 'root' });
  await post('auth/enable', {});
  const { token } = await post('auth/authenticate', { name: 'root', password: 'secret' });
  return { etcd, address, start, send: (path: string, body: object) => post(path, body, token) };
}

for (const version of TRIED_ETCD_VERSIONS) {
  describe(`etcd ${version}`, { timeout: 240_000 }, () => {
    for (const [what, signMethod, key, isUsable] of KEYS) {
      it(`${isUsable ? 'signs' : 'cannot sign'} with ${what} for ${signMethod}`, async (t) => {
        const secret = { metadata: { name: 'key', uid: '', resourceVersion: '' }, data: { key: btoa(key) } };
        assert.equal(
          signingKeyProblem(secret, { name: 'key', key: 'key', signMethod }) === undefined,
          isUsable,
        );
        const used = startWithKey(t, version, signMethod, key).then(({ send }) =>
          send('kv/put', { key: btoa('a') }),
        );
        await (isUsable ? used : assert.rejects(used));
      });
    }

    it('accepts a JWT after a restart', async (t) => {
      const { etcd, start, send } = await startWithKey(t, version, 'RS256', RSA);
      await etcd.stop();
      await start();
      await send('kv/put', { key: btoa('a') });
    });

    it('rejects a JWT after a change of users, and the clients for a source then authenticate again', async (t) => {
      const { etcd, address, send } = await startWithKey(t, version, 'RS256', RSA);
      const clients = createSourceClients({ password: async () => 'secret', material: undefined });
      t.after(() => clients.close());
      const source = createEtcd3SourceApi(clients, { host: address, port: 2380 });
      assert.equal((await source.confirmQuorum(etcd.clientUrl, t.signal)).kind, 'answered');
      await send('auth/user/add', { name: 'app', password: 'secret' });
      await assert.rejects(send('kv/put', { key: btoa('a') }), /revision of auth store is old/);
      assert.deepEqual(await source.confirmQuorum(etcd.clientUrl, t.signal), {
        kind: 'answered',
        value: undefined,
      });
    });
  });
}
