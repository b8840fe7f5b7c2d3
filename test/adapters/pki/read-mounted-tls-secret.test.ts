import assert from 'node:assert/strict';
import { before, describe, it, type TestContext } from 'node:test';
import type { KeyPair } from '../../../src/adapters/pki/certificate-types.ts';
import { TlsWatch } from '../../../src/adapters/pki/read-mounted-tls-secret.ts';
import { issueCa, issueLeaf } from '../../../src/adapters/pki/x509-issuer.ts';
import { aMountedSecret, tlsFilesOf } from '../../support/mounted-secret.ts';

const NOW_MS = Date.parse('2026-05-01T12:00:00Z');
const DAY_MS = 86_400_000;

let ca: KeyPair;
let first: KeyPair;
let second: KeyPair;

before(async () => {
  ca = await issueCa('ca', NOW_MS, DAY_MS);
  const request = {
    commonName: 'a',
    dnsNames: ['a'],
    ipAddresses: [],
    usages: ['server'],
    lifeMs: DAY_MS,
  } as const;
  first = await issueLeaf(ca, request, NOW_MS);
  second = await issueLeaf(ca, request, NOW_MS);
});

async function aWatch(t: TestContext) {
  const { folder: directory, put } = await aMountedSecret(t);
  let nowMs = 0;
  const reports: string[] = [];
  const watch = new TlsWatch({
    directory,
    nowMs: () => nowMs,
    onChange: ({ certificateDigest }) => reports.push(certificateDigest.slice(0, 8)),
    onUnreadable: (why) => reports.push(why),
  });
  return {
    reports,
    look: () => watch.refresh(t.signal),
    put: async (files: Readonly<Record<string, string>>) => {
      nowMs += 10_000;
      await put(files);
    },
  };
}

function filesOf(pair: KeyPair, key = pair.key): Readonly<Record<string, string>> {
  return tlsFilesOf(pair, ca.certificate, key);
}

describe('a mounted Secret', () => {
  it('is reloaded when it changes, and each change is reported once', async (t) => {
    const { put, reports, look } = await aWatch(t);
    await put(filesOf(first));
    assert.equal((await look())?.certificate, first.certificate);
    await look();
    await put(filesOf(second));
    assert.equal((await look())?.certificate, second.certificate);
    assert.equal(reports.length, 2);
  });

  it('keeps its last valid files while the current files are invalid', async (t) => {
    const { put, reports, look } = await aWatch(t);
    await put(filesOf(first));
    await look();
    for (const files of [
      filesOf(second, first.key),
      { ...filesOf(second), 'ca.crt': '' },
      { 'tls.crt': 'x' },
    ]) {
      await put(files);
      assert.equal((await look())?.certificate, first.certificate);
    }
    assert.match(reports[1] ?? '', /tls\.key .* tls\.crt/);
    assert.match(reports[2] ?? '', /ca\.crt/);
    assert.match(reports[3] ?? '', /ENOENT/);
  });

  it('reports a problem only once', async (t) => {
    const { reports, look, put } = await aWatch(t);
    await put({});
    assert.equal(await look(), undefined);
    await look();
    assert.equal(reports.length, 1);
  });

  it('is not read if a file exceeds the size limit', async (t) => {
    const { put, look, reports } = await aWatch(t);
    await put({ ...filesOf(first), 'ca.crt': 'x'.repeat(300_000) });
    assert.equal(await look(), undefined);
    assert.match(reports[0] ?? '', /ca\.crt.* 300000 bytes/);
  });
});
