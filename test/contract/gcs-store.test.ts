import assert from 'node:assert/strict';
import { mkdtempSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { describe, it } from 'node:test';
import { createGcsStore } from '../../src/adapters/backup-store/gcs-store.ts';
import { assertRoundTrip, itSatisfiesStoreContract } from '../adapters/backup-store/store-contract.ts';
import type { SeenRequest } from '../support/faulty-http-proxy.ts';
import { assertPointInTimeRestore } from './archived-source.ts';
import { GCS_TOKEN, startGcsServer } from './gcs-server.ts';
import { behindProxy, setEnvironment } from './server-process.ts';

const NEVER = new AbortController().signal;

describe('a Google Cloud Storage bucket', () => {
  itSatisfiesStoreContract(async (t) => createGcsStore(await startGcsServer(t)));

  it('restores real etcd to a point in time', async (t) =>
    assertPointInTimeRestore(t, createGcsStore(await startGcsServer(t))));

  it('reports a wrong endpoint and a missing bucket', async (t) => {
    const right = await startGcsServer(t);
    const unreachable = createGcsStore({ ...right, endpoint: right.endpoint?.replace('4443', '4444') });
    await assert.rejects(unreachable.read('anything', NEVER), { code: 'STORE_UNREACHABLE' });
    const missing = createGcsStore({ ...right, bucket: 'nowhere' });
    await assert.rejects(Array.fromAsync(missing.list('', NEVER)), {
      code: 'STORE_PLACE_MISSING',
      message: /gcs\.bucket/,
    });
  });

  it('sends the token of the workload identity and the KMS key', async (t) => {
    const { settings, proxy } = await behindProxy(t, await startGcsServer(t));
    const seen: SeenRequest[] = [];
    proxy.injectFaults('', (request) => {
      seen.push(request);
      return { kind: 'none' };
    });
    await assertRoundTrip(createGcsStore({ ...settings, kmsKeyName: 'the-key' }));
    // Google's library authenticates uploads only at its own hosts.
    const others = seen.filter(({ url }) => !url.startsWith('/upload/'));
    assert.deepEqual(
      [...new Set(others.map(({ headers }) => headers.authorization))],
      [`Bearer ${GCS_TOKEN}`],
    );
    assert.match(seen[0]?.url ?? '', /kmsKeyName=the-key/);
  });

  it('does not run the gcloud program to find a project', async (t) => {
    const directory = mkdtempSync(join(tmpdir(), 'quorate-gcloud-'));
    t.after(() => rmSync(directory, { recursive: true }));
    writeFileSync(join(directory, 'gcloud'), '#!/bin/sh\n: > "$0.ran"\n', { mode: 0o755 });
    const settings = await startGcsServer(t);
    setEnvironment(t, { PATH: directory });
    await assertRoundTrip(createGcsStore(settings));
    assert.deepEqual(readdirSync(directory), ['gcloud']);
  });

  it('retries a deletion after a 503', async (t) => {
    const { settings, proxy } = await behindProxy(t, await startGcsServer(t));
    let deletions = 0;
    proxy.injectFaults('', ({ method }) =>
      method === 'DELETE' && ++deletions === 1
        ? { kind: 'answer', status: 503, body: '{"error":{"code":503}}' }
        : { kind: 'none' },
    );
    await assertRoundTrip(createGcsStore(settings));
    assert.equal(deletions, 2);
  });
});
