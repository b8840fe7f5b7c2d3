/** Every store resumes a download that is cut or stalls, and aborts a transfer that makes no progress. */

import assert from 'node:assert/strict';
import { describe, it, type TestContext } from 'node:test';
import { createAzureStore } from '../../src/adapters/backup-store/azure-store.ts';
import type { BackupStoreClient } from '../../src/adapters/backup-store/backup-store.ts';
import { createGcsStore } from '../../src/adapters/backup-store/gcs-store.ts';
import { createS3Store } from '../../src/adapters/backup-store/s3-store.ts';
import { allOf, inChunks } from '../jobs/byte-fixtures.ts';
import type { Fault, SeenRequest } from '../support/faulty-http-proxy.ts';
import { seededBytes } from '../support/test-seed.ts';
import { startAzureServer } from './azure-server.ts';
import { startGcsServer } from './gcs-server.ts';
import { startS3Server } from './s3-server.ts';
import { behindProxy } from './server-process.ts';

const NEVER = new AbortController().signal;
/** Google's library does not report a closed connection, so this timeout also detects that case. */
const IDLE_MS = 2_000;
const BYTES = seededBytes(400_000);

const STORES = {
  S3: (t: TestContext) => openBehindProxy(t, startS3Server(t), createS3Store),
  GCS: (t: TestContext) => openBehindProxy(t, startGcsServer(t), createGcsStore),
  Azure: (t: TestContext) => openBehindProxy(t, startAzureServer(t), createAzureStore),
};

async function openBehindProxy<Settings extends { readonly endpoint: string | undefined }>(
  t: TestContext,
  started: Promise<Settings>,
  create: (settings: Settings, idleMs?: number) => BackupStoreClient,
) {
  const { settings, proxy } = await behindProxy(t, await started);
  const [setUp, store] = [create(settings), create(settings, IDLE_MS)];
  t.after(() => Promise.all([setUp.close(), store.close()]));
  await setUp.write('a.db', inChunks(BYTES), NEVER);
  return { proxy, store };
}

/** Excludes metadata requests, which GCS sends separately. */
function isDownload({ method, url }: SeenRequest): boolean {
  return method === 'GET' && (!url.includes('/storage/v1/') || url.includes('alt=media'));
}

describe('a transfer', { concurrency: true }, () => {
  for (const [name, open] of Object.entries(STORES)) {
    describe(`with ${name}`, { concurrency: false }, () => {
      for (const kind of ['cut-answer', 'stuck-answer'] as const) {
        it(`resumes a download: ${kind}`, async (t) => {
          const { proxy, store } = await open(t);
          let downloads = 0;
          proxy.injectFaults('', (seen) =>
            isDownload(seen) && ++downloads <= 2 ? { kind, afterBytes: 100_000 } : { kind: 'none' },
          );
          assert.ok(BYTES.equals(await allOf(await store.read('a.db', NEVER))));
          assert.ok(downloads >= 3);
        });
      }

      it('resumes a download although the first attempt to reconnect gets no response', async (t) => {
        const { proxy, store } = await open(t);
        const faults: Fault[] = [{ kind: 'cut-answer', afterBytes: 100_000 }, { kind: 'silence' }];
        proxy.injectFaults('', (seen) => (isDownload(seen) ? faults.shift() : undefined) ?? { kind: 'none' });
        assert.ok(BYTES.equals(await allOf(await store.read('a.db', NEVER))));
        assert.deepEqual(faults, []);
      });

      it('fails with a code if every download is cut', async (t) => {
        const { proxy, store } = await open(t);
        proxy.injectFaults('', (seen) =>
          isDownload(seen) ? { kind: 'cut-answer', afterBytes: 1_000 } : { kind: 'none' },
        );
        await assert.rejects(async () => allOf(await store.read('a.db', NEVER)), {
          code: 'STORE_UNREACHABLE',
        });
      });

      it('fails with a code if the store never responds', async (t) => {
        const { proxy, store } = await open(t);
        proxy.injectFaults('', () => ({ kind: 'silence' }));
        const calls = [
          store.write('b.db', inChunks(BYTES), NEVER),
          store.read('a.db', NEVER),
          store.remove('a.db', NEVER),
          Array.fromAsync(store.list('', NEVER)),
        ];
        await Promise.all(calls.map((call) => assert.rejects(call, { code: 'STORE_UNREACHABLE' })));
      });
    });
  }
});
