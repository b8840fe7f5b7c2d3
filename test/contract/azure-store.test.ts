import assert from 'node:assert/strict';
import { once } from 'node:events';
import { writeFileSync } from 'node:fs';
import { createServer } from 'node:https';
import type { AddressInfo } from 'node:net';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { describe, it, type TestContext } from 'node:test';
import {
  BlobServiceClient,
  ContainerSASPermissions,
  generateBlobSASQueryParameters,
} from '@azure/storage-blob';
import { createAzureStore } from '../../src/adapters/backup-store/azure-store.ts';
import type { AzureSettings } from '../../src/adapters/backup-store/store-settings.ts';
import { assertRoundTrip, itSatisfiesStoreContract } from '../adapters/backup-store/store-contract.ts';
import { aStoreDirectory } from '../adapters/backup-store/store-directory-fixture.ts';
import { inChunks } from '../jobs/byte-fixtures.ts';
import { assertPointInTimeRestore } from './archived-source.ts';
import { AZURE_OWNER, startAzureServer, trustedCertificate } from './azure-server.ts';
import { behindProxy, setEnvironment, xmlError } from './server-process.ts';

const NEVER = new AbortController().signal;

function sasOf(permissions: string): string {
  const expiresOn = new Date(Date.now() + 3_600_000);
  const values = {
    containerName: 'backups',
    permissions: ContainerSASPermissions.parse(permissions),
    expiresOn,
  };
  return `?${generateBlobSASQueryParameters(values, AZURE_OWNER)}`;
}

/** Starts a token endpoint like that of Microsoft Entra ID. It accepts one ServiceAccount token. */
async function startTokenEndpoint(t: TestContext, accepted: string): Promise<string> {
  const { certificate: cert, key } = await trustedCertificate('127.0.0.1');
  const now = Math.floor(Date.now() / 1_000);
  const claims = {
    aud: 'https://storage.azure.com',
    iss: 'https://sts.windows.net/tenant/',
    iat: now,
    nbf: now - 60,
    exp: now + 3_600,
  };
  const jwt = [{ alg: 'none' }, claims, {}]
    .map((part) => Buffer.from(JSON.stringify(part)).toString('base64url'))
    .join('.');
  const server = createServer({ cert, key }, async (request, response) => {
    const base = `https://${request.headers.host}/tenant`;
    const assertion = new URLSearchParams(await text(request)).get('client_assertion');
    const discovery = {
      token_endpoint: `${base}/oauth2/v2.0/token`,
      authorization_endpoint: `${base}/authorize`,
      issuer: `${base}/v2.0`,
      jwks_uri: `${base}/keys`,
    };
    const [status, body] =
      request.method === 'GET'
        ? [200, discovery]
        : assertion === accepted
          ? [200, { token_type: 'Bearer', expires_in: 3_600, access_token: jwt }]
          : [400, { error: 'invalid_client', error_description: 'No matching federated identity.' }];
    response.writeHead(status, { 'content-type': 'application/json' }).end(JSON.stringify(body));
  }).listen(0, '127.0.0.1');
  await once(server, 'listening');
  t.after(() => server.close().closeAllConnections());
  return `https://127.0.0.1:${(server.address() as AddressInfo).port}`;
}

describe('an Azure container', () => {
  itSatisfiesStoreContract(async (t) => createAzureStore(await startAzureServer(t)));

  it('restores real etcd to a point in time', async (t) =>
    assertPointInTimeRestore(t, createAzureStore(await startAzureServer(t))));

  it('reports a missing container and a wrong key', async (t) => {
    const right = await startAzureServer(t);
    const wrongs: Readonly<Record<string, Partial<AzureSettings>>> = {
      STORE_PLACE_MISSING: { container: 'nowhere' },
      STORE_FORBIDDEN: { accountKey: Buffer.alloc(64, 'other').toString('base64') },
    };
    for (const [code, wrong] of Object.entries(wrongs)) {
      const store = createAzureStore({ ...right, ...wrong });
      await assert.rejects(Array.fromAsync(store.list('', NEVER)), { code });
      await store.close();
    }
  });

  it('works with a SAS that has the documented permissions, and never prints the SAS', async (t) => {
    const settings = { ...(await startAzureServer(t)), accountKey: undefined };
    const store = createAzureStore({ ...settings, sasToken: sasOf('rwdl') });
    await assertRoundTrip(store);
    assert.doesNotMatch(store.place, /sig=/);
    const readOnly = createAzureStore({ ...settings, sasToken: sasOf('rl') });
    await assert.rejects(readOnly.write('a', inChunks(Buffer.of(1)), NEVER), {
      code: 'STORE_FORBIDDEN',
      message: /^(?!.*sig=).*rwdl/s,
    });
  });

  it('works with workload identity, and does not try another identity if the token is rejected', async (t) => {
    const settings = { ...(await startAzureServer(t, 'https')), accountKey: undefined };
    const tokenFile = join(aStoreDirectory(), 'token');
    setEnvironment(t, {
      AZURE_AUTHORITY_HOST: await startTokenEndpoint(t, 'token-of-the-pod'),
      AZURE_FEDERATED_TOKEN_FILE: tokenFile,
      AZURE_CLIENT_ID: 'client',
      AZURE_TENANT_ID: 'tenant',
    });
    writeFileSync(tokenFile, 'token-of-another-pod');
    await assert.rejects(Array.fromAsync(createAzureStore(settings).list('', NEVER)), {
      code: 'STORE_FORBIDDEN',
      message: /serviceAccountName/,
    });
    writeFileSync(tokenFile, 'token-of-the-pod');
    await assertRoundTrip(createAzureStore(settings));
  });

  it('deletes a blob that has snapshots', async (t) => {
    const settings = await startAzureServer(t);
    const store = createAzureStore(settings);
    await store.write('a', inChunks(Buffer.of(1)), NEVER);
    const container = new BlobServiceClient(settings.endpoint ?? '', AZURE_OWNER).getContainerClient(
      'backups',
    );
    await container.getBlobClient('a').createSnapshot();
    await store.remove('a', NEVER);
    assert.deepEqual(await Array.fromAsync(store.list('', NEVER)), []);
  });

  it('sends the encryption scope', async (t) => {
    const { settings, proxy } = await behindProxy(t, await startAzureServer(t));
    const scopes = new Set<unknown>();
    proxy.injectFaults('', ({ headers }) => {
      scopes.add(headers['x-ms-encryption-scope']);
      return { kind: 'none' };
    });
    await createAzureStore({ ...settings, encryptionScope: 'vault' }).write(
      'a',
      inChunks(Buffer.of(1)),
      NEVER,
    );
    assert.deepEqual([...scopes], ['vault']);
  });

  it('names the real cause of a 409 and of a firewall', async (t) => {
    const { settings, proxy } = await behindProxy(t, await startAzureServer(t));
    const store = createAzureStore(settings);
    const cases = [
      [
        409,
        'BlobImmutableDueToPolicy',
        () => store.remove('a', NEVER),
        'STORE_OBJECT_LOCKED',
        /retention lock/,
      ],
      [412, 'LeaseIdMissing', () => store.remove('a', NEVER), 'STORE_OBJECT_LOCKED', /lease/],
      [409, 'BlobArchived', () => store.read('a', NEVER), 'STORE_OBJECT_ARCHIVED', /archive storage class/],
      [
        409,
        'ContainerBeingDeleted',
        () => store.write('a', inChunks(Buffer.of(1)), NEVER),
        'STORE_PLACE_MISSING',
        /azure\.container/,
      ],
      [403, 'AuthorizationFailure', () => store.read('a', NEVER), 'STORE_FORBIDDEN', /firewall/],
    ] as const;
    for (const [status, word, call, code, message] of cases) {
      proxy.injectFaults('', () => xmlError(status, word));
      await assert.rejects(call, { code, message }, word);
    }
  });
});
