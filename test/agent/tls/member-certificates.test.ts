import assert from 'node:assert/strict';
import { createHash } from 'node:crypto';
import { join } from 'node:path';
import { before, describe, it, type TestContext } from 'node:test';
import type { KeyPair } from '../../../src/adapters/pki/certificate-types.ts';
import { issueCa, issueLeaf } from '../../../src/adapters/pki/x509-issuer.ts';
import { MemberCertificates } from '../../../src/agent/tls/member-certificates.ts';
import type { TlsSettings } from '../../../src/agent/tls/tls-settings.ts';
import { anAgentConfig } from '../../support/agent-config-fixture.ts';
import { captureLog } from '../../support/captured-log.ts';
import { aManualClock } from '../../support/manual-clock.ts';
import { aMountedSecret, tlsFilesOf } from '../../support/mounted-secret.ts';

const NOW_MS = Date.parse('2026-05-01T12:00:00Z');
const DAY_MS = 86_400_000;

let old: KeyPair;
let next: KeyPair;
let leaf: KeyPair;
let renewed: KeyPair;

before(async () => {
  [old, next] = [await issueCa('a', NOW_MS, DAY_MS), await issueCa('b', NOW_MS, DAY_MS)];
  const request = {
    commonName: 'root',
    dnsNames: [],
    ipAddresses: [],
    usages: ['client'],
    lifeMs: DAY_MS,
  } as const;
  leaf = await issueLeaf(old, request, NOW_MS);
  renewed = await issueLeaf(old, request, NOW_MS);
});

async function aMember(t: TestContext, fields: Partial<TlsSettings> = {}) {
  const secret = await aMountedSecret(t);
  const clock = aManualClock();
  const log = captureLog();
  const { folder } = secret;
  const settings = {
    ...anAgentConfig().tls,
    folders: { client: folder, peer: folder, agent: folder },
    ...fields,
  };
  let changes = 0;
  const start = () =>
    new MemberCertificates({
      settings,
      loadedCasPath: join(folder, 'started.json'),
      clock,
      logger: log.logger,
      onChange: () => {
        changes += 1;
      },
    });
  return { secret, clock, log, start, changes: () => changes };
}

describe('the certificates of a member', () => {
  it('are unused if TLS is disabled', async (t) => {
    const { start } = await aMember(t, { folders: {} });
    assert.deepEqual(await start().refresh(t.signal), { kind: 'unused' });
    assert.deepEqual(start().status(), []);
  });

  it('are unusable until every side has its files, with one warning per side', async (t) => {
    const { secret, clock, start, log } = await aMember(t);
    const certificates = start();
    const found = await certificates.refresh(t.signal);
    assert.ok(found.kind === 'unusable' && found.why.includes('tls.crt'), JSON.stringify(found));
    await secret.put(tlsFilesOf(leaf, old.certificate));
    clock.advance(5_000);
    assert.deepEqual(await certificates.refresh(t.signal), { kind: 'usable' });
    const warned = log.lines.filter(({ level, msg }) => level === 'warn' && String(msg).includes('tls.crt'));
    assert.deepEqual(warned.map(({ side }) => side).toSorted(), ['agent', 'client', 'peer']);
  });

  it('are reloaded at runtime', async (t) => {
    const { secret, clock, start, changes } = await aMember(t);
    const certificates = start();
    await secret.put(tlsFilesOf(leaf, old.certificate));
    await certificates.refresh(t.signal);
    const shown = certificates.etcdClientMaterial;
    assert.equal(certificates.etcdClientMaterial, shown, 'the same object keeps existing connections open');
    await secret.put(tlsFilesOf(renewed, old.certificate));
    clock.advance(5_000);
    await certificates.refresh(t.signal);
    assert.equal(certificates.etcdClientMaterial?.certificate, renewed.certificate);
    assert.equal(changes(), 6);
  });

  it('are unusable before the first start in a Pod until the expected CAs are mounted (F80)', async (t) => {
    const bundle = old.certificate + next.certificate;
    const { secret, clock, start } = await aMember(t, { trust: { peer: digestOf(bundle) } });
    const certificates = start();
    await secret.put(tlsFilesOf(leaf, old.certificate));
    assert.equal((await certificates.refresh(t.signal)).kind, 'unusable');
    await secret.put(tlsFilesOf(leaf, bundle));
    clock.advance(5_000);
    assert.equal((await certificates.refresh(t.signal)).kind, 'usable');
    await certificates.recordLoadedCas();
    await secret.put(tlsFilesOf(leaf, old.certificate));
    clock.advance(5_000);
    assert.equal((await certificates.refresh(t.signal)).kind, 'usable', 'a later start uses the mounted CAs');
  });

  it('are usable after three minutes without the expected CAs, to avoid causing an outage', async (t) => {
    const { secret, clock, start } = await aMember(t, { trust: { client: digestOf('nothing') } });
    const certificates = start();
    await secret.put(tlsFilesOf(leaf, old.certificate));
    await certificates.refresh(t.signal);
    clock.advance(180_000);
    assert.equal((await certificates.refresh(t.signal)).kind, 'usable');
  });

  it('report the CAs that etcd loaded at startup, even after an agent restart (F80)', async (t) => {
    const { secret, clock, start } = await aMember(t);
    const first = start();
    await secret.put(tlsFilesOf(leaf, old.certificate));
    await first.refresh(t.signal);
    assert.deepEqual(
      first.status().map(({ loadedAuthorities }) => loadedAuthorities),
      [null, null, digestOf(old.certificate)],
    );
    await first.recordLoadedCas();
    const bundle = old.certificate + next.certificate;
    await secret.put(tlsFilesOf(leaf, bundle));
    clock.advance(5_000);
    const second = start();
    await second.refresh(t.signal);
    const [client] = second.status();
    assert.deepEqual(client, {
      side: 'client',
      certificate: digestOf(leaf.certificate),
      authorities: digestOf(bundle),
      loadedAuthorities: digestOf(old.certificate),
      notAfter: '2026-05-02T12:00:00.000Z',
    });
  });

  it('combine the agent’s certificate with the members’ CAs for connections to etcd', async (t) => {
    const members = await aMountedSecret(t);
    const agents = await aMountedSecret(t);
    await members.put(tlsFilesOf(renewed, old.certificate));
    await agents.put(tlsFilesOf(leaf, next.certificate));
    const folders = { client: members.folder, agent: agents.folder };
    const certificates = (await aMember(t, { folders })).start();
    await certificates.refresh(t.signal);
    const { certificate, ca: authorities } = certificates.etcdClientMaterial ?? {};
    assert.deepEqual([certificate, authorities], [leaf.certificate, old.certificate]);
  });
});

function digestOf(text: string): string {
  return createHash('sha256').update(text).digest('hex');
}
