/** Addresses as users copy them, and server errors, for each cloud adapter against a real server. */

import assert from 'node:assert/strict';
import dns from 'node:dns';
import { describe, it, type TestContext } from 'node:test';
import { PutObjectCommand } from '@aws-sdk/client-s3';
import type { BackupStoreClient } from '../../src/adapters/backup-store/backup-store.ts';
import { openStore } from '../../src/adapters/backup-store/open-store.ts';
import type { StoreSettings } from '../../src/adapters/backup-store/store-settings.ts';
import { isPermanent } from '../../src/jobs/job-runtime/job-errors.ts';
import { assertRoundTrip } from '../adapters/backup-store/store-contract.ts';
import { inChunks } from '../jobs/byte-fixtures.ts';
import { startAzureServer } from './azure-server.ts';
import { startGcsServer } from './gcs-server.ts';
import { s3ClientOf, startS3Server } from './s3-server.ts';
import { behindProxy } from './server-process.ts';

const NEVER = new AbortController().signal;

type CloudSettings = Exclude<StoreSettings, { readonly kind: 'folder' }>;

const SERVERS: Readonly<Record<string, (t: TestContext) => Promise<CloudSettings>>> = {
  s3: startS3Server,
  gcs: startGcsServer,
  azure: startAzureServer,
};

async function open(
  t: TestContext,
  settings: CloudSettings,
  endpoint = settings.endpoint,
): Promise<BackupStoreClient> {
  const store = await openStore({ ...settings, endpoint });
  t.after(() => store.close());
  return store;
}

const list = (store: BackupStoreClient) => Array.fromAsync(store.list('team/', NEVER));

function assertFailsPermanently(call: Promise<unknown>, code: string, text: string): Promise<void> {
  return assert.rejects(call, (error: Error) => {
    assert.deepEqual([Object(error).code, isPermanent(error)], [code, true], error.message);
    assert.ok(error.message.includes(text), error.message);
    return true;
  });
}

for (const [field, start] of Object.entries(SERVERS)) {
  describe(`the endpoint of ${field}`, () => {
    it('works with slashes after the endpoint and around the path', async (t) => {
      const settings = { ...(await start(t)), path: '/team/etcd/' };
      await assertRoundTrip(await open(t, settings, `${settings.endpoint}/`));
    });

    it('is named with its correct value if it includes the bucket', async (t) => {
      const settings = await start(t);
      const remedy = `set ${field}.endpoint to ${settings.endpoint}`;
      for (const [suffix, rest] of [
        ['/backups', ' ('],
        ['/backups/', ' ('],
        ['/backups/etcd', `, and put etcd in ${field}.path`],
      ]) {
        const store = await open(t, settings, `${settings.endpoint}${suffix}`);
        await assertFailsPermanently(list(store), 'STORE_PLACE_MISSING', `${remedy}${rest}`);
        await assert.rejects(store.read('a.db', NEVER), ({ message }: Error) => message.includes(remedy));
      }
    });

    it('is named if it has a wrong path, or https:// for a plain port', async (t) => {
      const settings = await start(t);
      const wrongPath = await open(t, settings, `${settings.endpoint}/browser`);
      await assertFailsPermanently(list(wrongPath), 'STORE_PLACE_MISSING', `${field}.endpoint`);
      const tls = await open(t, settings, settings.endpoint?.replace('http', 'https'));
      await assertFailsPermanently(list(tls), 'STORE_REFUSED', `use http:// in ${field}.endpoint`);
    });

    it('is named if it has http:// for a TLS port', async (t) => {
      const { settings, proxy } = await behindProxy(t, await start(t));
      const body = 'Client sent an HTTP request to an HTTPS server.\n';
      proxy.injectFaults('', () => ({ kind: 'answer', status: 400, body }));
      await assertFailsPermanently(
        list(await open(t, settings)),
        'STORE_REFUSED',
        `use https:// in ${field}.endpoint`,
      );
    });

    it('can be retried after a 520 from a proxy', async (t) => {
      const { settings, proxy } = await behindProxy(t, await start(t));
      proxy.injectFaults('', () => ({
        kind: 'answer',
        status: 520,
        body: '<!DOCTYPE html><p>Unknown error<br>',
      }));
      const store = await open(t, settings);
      const calls = [
        list(store),
        store.read('a', NEVER),
        store.remove('a', NEVER),
        store.write('a', inChunks(Buffer.of(1)), NEVER),
      ];
      await Promise.all(calls.map((call) => assert.rejects(call, { code: 'STORE_BUSY' })));
    });
  });
}

describe('an S3 endpoint', () => {
  it('that includes the bucket does not list a directory marker as an empty bucket', async (t) => {
    const settings = await startS3Server(t);
    await s3ClientOf(t, settings).send(
      new PutObjectCommand({ Bucket: 'backups', Key: 'backups/', Body: Buffer.alloc(0) }),
    );
    const store = await open(t, settings, `${settings.endpoint}/backups`);
    await assertFailsPermanently(
      list(store),
      'STORE_PLACE_MISSING',
      `set s3.endpoint to ${settings.endpoint}`,
    );
  });

  it('can have a path that equals the name of the bucket, if the server is there', async (t) => {
    const { settings, proxy } = await behindProxy(t, await startS3Server(t));
    const body = '<ListBucketResult><Name>backups</Name></ListBucketResult>';
    proxy.injectFaults('/backups/backups/?', () => ({ kind: 'answer', status: 200, body }));
    assert.deepEqual(await list(await open(t, settings, `${settings.endpoint}/backups`)), []);
  });

  it('without forcePathStyle fails permanently only if its own host name resolves', async (t) => {
    const settings = { ...(await startS3Server(t)), forcePathStyle: false };
    t.mock.method(dns, 'lookup', (host: string, _options: unknown, done: (...result: unknown[]) => void) => {
      const notFound = Object.assign(new Error(`getaddrinfo ENOTFOUND ${host}`), { code: 'ENOTFOUND' });
      setImmediate(() => (host === 'minio.test' ? done(null, '127.0.0.1', 4) : done(notFound)));
    });
    const known = await open(t, settings, 'http://minio.test:9000');
    await assertFailsPermanently(list(known), 'STORE_REFUSED', 'set s3.forcePathStyle to true');
    const unknown = await open(t, settings, 'http://later.test:9000');
    await assert.rejects(list(unknown), { code: 'STORE_UNREACHABLE', message: /s3\.endpoint/ });
  });
});
