/** Which CAs our own ends of a TLS connection trust: the same as etcd. */
import assert from 'node:assert/strict';
import { once } from 'node:events';
import type { AddressInfo } from 'node:net';
import { before, describe, it, type TestContext } from 'node:test';
import type { KeyPair } from '../../src/adapters/pki/certificate.ts';
import { issueLeaf } from '../../src/adapters/pki/x509-issuer.ts';
import { createBoundedSecureServer } from '../../src/runtime/bounded-server.ts';
import { createHttpClient } from '../../src/runtime/http-client.ts';
import { trustAnchors } from '../../src/runtime/trust-anchors.ts';
import { aForeignCa, type ForeignCa } from '../adapters/pki/a-foreign-ca.ts';

const DAY_MS = 86_400_000;

let root: ForeignCa;
let between: ForeignCa;
let stranger: ForeignCa;
let leaf: KeyPair;

before(async () => {
  const nowMs = Date.now();
  root = await aForeignCa('root', 'P-256', nowMs);
  between = await aForeignCa('between', 'P-256', nowMs, root);
  stranger = await aForeignCa('between', 'P-256', nowMs, root);
  const request = {
    commonName: 'root',
    dnsNames: ['localhost'],
    ipAddresses: [],
    usages: ['server', 'client'],
    lifeMs: DAY_MS,
  } as const;
  leaf = await issueLeaf(between, request, nowMs);
});

/** What a client hears that trusts `clientTrusts`, from a server that trusts `serverTrusts`; both show `leaf`. */
async function answerTo(t: TestContext, clientTrusts: string, serverTrusts: string): Promise<string> {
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

describe('a CA that another one has signed', () => {
  it('is trusted by clients and servers though its root is not there', async (t) => {
    assert.equal(await answerTo(t, between.certificate, between.certificate), 'hello');
  });

  it('vouches for nobody but those it has signed', async (t) => {
    assert.equal(await answerTo(t, stranger.certificate, between.certificate), 'unknown');
    assert.equal(await answerTo(t, between.certificate, stranger.certificate), 'unknown');
  });
});

it('a root stays as it is, and so does what is no certificate', () => {
  for (const text of [root.certificate, 'nonsense', '', root.certificate.replace(/A/g, 'B')]) {
    assert.equal(trustAnchors(text), text);
  }
});
