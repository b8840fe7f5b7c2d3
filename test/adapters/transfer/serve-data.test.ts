/** What a restore serves to the agent that takes it, each of them as it is in a cluster that speaks TLS. */
import assert from 'node:assert/strict';
import { once } from 'node:events';
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { get } from 'node:https';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { describe, it, type TestContext } from 'node:test';
import { issueCa, issueLeaf } from '../../../src/adapters/pki/x509-issuer.ts';
import { serveData } from '../../../src/adapters/transfer/serve-data.ts';
import { fetchRestored } from '../../../src/agent/act/fetch-restored.ts';
import type { RestoreSource } from '../../../src/model/restore-source.ts';
import type { TlsMaterial } from '../../../src/runtime/tls-material.ts';
import { claimLoopbackAddresses } from '../../support/loopback-address.ts';

const DAY_MS = 86_400_000;
const PORT = 2384;
const ca = await issueCa('ca', Date.now(), DAY_MS);

/** As agents have it: for both sides of a connection, and without the name of any host. */
async function identityOf(commonName: string): Promise<TlsMaterial> {
  const names = { commonName, dnsNames: [], ipAddresses: [] };
  const leaf = await issueLeaf(ca, { ...names, usages: ['server', 'client'], lifeMs: DAY_MS }, Date.now());
  return { ...leaf, ca: ca.certificate };
}

function aFolder(t: TestContext): string {
  const folder = mkdtempSync(join(tmpdir(), 'quorate-serve-'));
  t.after(() => rmSync(folder, { recursive: true, force: true }));
  return folder;
}

async function servedBy(t: TestContext, commonName: string): Promise<RestoreSource> {
  const data = aFolder(t);
  mkdirSync(join(data, 'member', 'snap'), { recursive: true });
  mkdirSync(join(data, 'member', 'wal'));
  writeFileSync(join(data, 'member', 'snap', 'db'), 'all the keys');
  writeFileSync(join(data, 'member', 'wal', '0-0.wal'), 'a log');
  const addresses = await claimLoopbackAddresses();
  const host = addresses.of(0);
  const served = await serveData(data, { host, port: PORT, identity: await identityOf(commonName) });
  t.after(async () => {
    served.server.close();
    await addresses[Symbol.asyncDispose]();
  });
  return { generation: 2, url: `https://${host}:${PORT}`, listSha256: served.listSha256 };
}

async function fetchedBy(t: TestContext, commonName: string, source: RestoreSource): Promise<string> {
  const volume = aFolder(t);
  const options = { volume, identity: await identityOf(commonName), whyNoRoom: async () => undefined };
  const fetched = await fetchRestored(source, options, t.signal);
  assert.ok(fetched.kind === 'fetched');
  return readFileSync(join(volume, fetched.place, 'member', 'snap', 'db'), 'utf8');
}

describe('the data of a restore, over TLS', () => {
  it('is for agents, who know one another by name, whatever the address', async (t) => {
    assert.equal(await fetchedBy(t, 'root', await servedBy(t, 'root')), 'all the keys');
  });

  it('is not for users of etcd, whose certificates are of the same CA', async (t) => {
    const { url } = await servedBy(t, 'root');
    const { certificate: cert, key, ca: trusted } = await identityOf('reader');
    const asker = { cert, key, ca: trusted, agent: false, checkServerIdentity: () => undefined };
    const [answer] = await once(get(`${url}/list`, asker), 'response');
    answer.resume();
    assert.equal(answer.statusCode, 403);
  });

  it('is not taken from a user who serves some', async (t) => {
    await assert.rejects(fetchedBy(t, 'root', await servedBy(t, 'reader')), /it is served by reader/);
  });
});
