/** Tests the transfer of restored data to an agent, with both sides configured as in a cluster with TLS. */
import assert from 'node:assert/strict';
import { once } from 'node:events';
import { mkdirSync, mkdtempSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { get } from 'node:https';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { describe, it, type TestContext } from 'node:test';
import { issueCa, issueLeaf } from '../../../src/adapters/pki/x509-issuer.ts';
import { serveData } from '../../../src/adapters/transfer/serve-data-directory.ts';
import { fetchRestored } from '../../../src/agent/act/apply-volume-decision.ts';
import type { RestoredDataLocation } from '../../../src/model/restored-data-location.ts';
import type { TlsMaterial } from '../../../src/runtime/tls-material.ts';
import { claimLoopbackAddresses } from '../../support/loopback-address.ts';

const DAY_MS = 86_400_000;
const PORT = 2384;
/** A preallocated segment with zeros inside its data. */
const WAL = Buffer.concat([
  Buffer.from('a'),
  Buffer.alloc(600_000),
  Buffer.from('log'),
  Buffer.alloc(8_000_000),
]);
const ca = await issueCa('ca', Date.now(), DAY_MS);

/** Issues a certificate like an agent's: valid as client and as server, and without host names. */
async function identityOf(commonName: string): Promise<TlsMaterial> {
  const names = { commonName, dnsNames: [], ipAddresses: [] };
  const leaf = await issueLeaf(ca, { ...names, usages: ['server', 'client'], lifeMs: DAY_MS }, Date.now());
  return { ...leaf, ca: ca.certificate };
}

function createTempDirectory(t: TestContext): string {
  const directory = mkdtempSync(join(tmpdir(), 'quorate-serve-'));
  t.after(() => rmSync(directory, { recursive: true, force: true }));
  return directory;
}

async function servedBy(t: TestContext, commonName: string): Promise<RestoredDataLocation> {
  const data = createTempDirectory(t);
  mkdirSync(join(data, 'member', 'snap'), { recursive: true });
  mkdirSync(join(data, 'member', 'wal'));
  writeFileSync(join(data, 'member', 'snap', 'db'), 'all the keys');
  writeFileSync(join(data, 'member', 'wal', '0-0.wal'), WAL);
  writeFileSync(join(data, 'member', 'wal', '0.tmp'), Buffer.alloc(WAL.length));
  const addresses = await claimLoopbackAddresses();
  const host = addresses.of(0);
  const served = await serveData(data, { host, port: PORT, identity: await identityOf(commonName) });
  t.after(async () => {
    served.server.close();
    await addresses[Symbol.asyncDispose]();
  });
  return { generation: 2, url: `https://${host}:${PORT}`, listSha256: served.listSha256 };
}

async function fetchedBy(t: TestContext, commonName: string, source: RestoredDataLocation): Promise<string> {
  const volume = createTempDirectory(t);
  const options = { volume, identity: await identityOf(commonName), checkFreeSpace: async () => undefined };
  const fetched = await fetchRestored(source, options, t.signal);
  assert.ok(fetched.kind === 'fetched');
  const [segment, spare] = ['0-0.wal', '0.tmp'].map((name) =>
    join(volume, fetched.place, 'member', 'wal', name),
  );
  assert.ok(readFileSync(segment ?? '').equals(WAL));
  assert.ok(readFileSync(spare ?? '').equals(Buffer.alloc(WAL.length)));
  assert.ok(statSync(segment ?? '').blocks * 512 < 1_000_000, 'the trailing zeros are not written');
  return readFileSync(join(volume, fetched.place, 'member', 'snap', 'db'), 'utf8');
}

describe('restored data over TLS', () => {
  it('is served to agents, which verify each other by common name, not by address', async (t) => {
    assert.equal(await fetchedBy(t, 'root', await servedBy(t, 'root')), 'all the keys');
  });

  it('is not served to etcd users, whose certificates are from the same CA', async (t) => {
    const { url } = await servedBy(t, 'root');
    const { certificate: cert, key, ca: trusted } = await identityOf('reader');
    const clientOptions = { cert, key, ca: trusted, agent: false, checkServerIdentity: () => undefined };
    const [answer] = await once(get(`${url}/list`, clientOptions), 'response');
    answer.resume();
    assert.equal(answer.statusCode, 403);
  });

  it('is not accepted from a server with a user’s certificate', async (t) => {
    await assert.rejects(fetchedBy(t, 'root', await servedBy(t, 'reader')), /common name reader\b.*\broot\b/);
  });
});
