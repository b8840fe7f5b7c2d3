/** quorate's TLS clients and servers must trust the same CAs as etcd. */
import assert from 'node:assert/strict';
import { once } from 'node:events';
import type { AddressInfo } from 'node:net';
import { before, describe, it, type TestContext } from 'node:test';
import type { KeyPair } from '../../src/adapters/pki/certificate-types.ts';
import { issueLeaf } from '../../src/adapters/pki/x509-issuer.ts';
import { createHttpClient } from '../../src/runtime/http-client.ts';
import { createBoundedSecureServer } from '../../src/runtime/http-server-with-limits.ts';
import { trustAnchors } from '../../src/runtime/trust-anchors.ts';
import { aForeignCa, type ForeignCa } from '../adapters/pki/third-party-ca.ts';

const DAY_MS = 86_400_000;

let root: ForeignCa;
let intermediate: ForeignCa;
let stranger: ForeignCa;
let leaf: KeyPair;

before(async () => {
  const nowMs = Date.now();
  root = await aForeignCa('root', 'P-256', nowMs);
  intermediate = await aForeignCa('between', 'P-256', nowMs, root);
  stranger = await aForeignCa('between', 'P-256', nowMs, root);
  const request = {
    commonName: 'root',
    dnsNames: ['localhost'],
    ipAddresses: [],
    usages: ['server', 'client'],
    lifeMs: DAY_MS,
  } as const;
  leaf = await issueLeaf(intermediate, request, nowMs);
});

/** Returns the response for a client and a server that trust the specified CAs. Both present `leaf`. */
async function requestWithTrust(t: TestContext, clientTrusts: string, serverTrusts: string): Promise<string> {
  const { certificate, key } = leaf;
  const server = createBoundedSecureServer(
    { connections: 4 },
    { certificate, key, ca: serverTrusts },
    (_, response) => response.end('hello'),
  ).listen(0, '127.0.0.1');
  await once(server, 'listening');
  const client = createHttpClient({ identity: () => ({ certificate, key, ca: clientTrusts }) });
  t.after(async () => {
    await client.close();
    server.close();
  });
  const { port } = server.address() as AddressInfo;
  const url = `https://127.0.0.1:${port}/`;
  const answer = await client.send({ url, serverName: 'localhost', timeoutMs: 10_000 }, t.signal);
  return answer.kind === 'answered' ? answer.body : answer.kind;
}

describe('an intermediate CA', () => {
  it('is trusted by clients and servers without its root', async (t) => {
    assert.equal(await requestWithTrust(t, intermediate.certificate, intermediate.certificate), 'hello');
  });

  it('validates only the certificates that it signed', async (t) => {
    assert.equal(await requestWithTrust(t, stranger.certificate, intermediate.certificate), 'unknown');
    assert.equal(await requestWithTrust(t, intermediate.certificate, stranger.certificate), 'unknown');
  });
});

it('leaves a root CA and invalid input unchanged', () => {
  for (const text of [root.certificate, 'nonsense', '', root.certificate.replace(/A/g, 'B')]) {
    assert.equal(trustAnchors(text), text);
  }
});
