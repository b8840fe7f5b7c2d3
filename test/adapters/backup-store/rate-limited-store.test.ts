import assert from 'node:assert/strict';
import { describe, it, type TestContext } from 'node:test';
import type { BackupStoreClient } from '../../../src/adapters/backup-store/backup-store.ts';
import { createLocalDirectoryStore } from '../../../src/adapters/backup-store/local-directory-store.ts';
import { rateLimitedStore } from '../../../src/adapters/backup-store/rate-limited-store.ts';
import { inChunks } from '../../jobs/byte-fixtures.ts';
import { itSatisfiesStoreContract } from './store-contract.ts';
import { aStoreDirectory } from './store-directory-fixture.ts';

const aFolder = (): BackupStoreClient => createLocalDirectoryStore(aStoreDirectory());

describe('a store with a rate limit', () => {
  itSatisfiesStoreContract(async () => rateLimitedStore(aFolder(), 1e12));

  for (const direction of ['write', 'read'] as const) {
    it(`limits the transfer rate: ${direction}`, async (t: TestContext) => {
      const folder = aFolder();
      const bytes = Buffer.alloc(3_000);
      if (direction === 'read') {
        await folder.write('a', inChunks(bytes), t.signal);
      }
      const store = rateLimitedStore(folder, 30_000);
      const beganAtMs = performance.now();
      if (direction === 'write') {
        await store.write('a', inChunks(bytes), t.signal);
      } else {
        await Array.fromAsync(await store.read('a', t.signal));
      }
      // Timers have millisecond resolution, and each chunk can have its own timer.
      assert.ok(performance.now() - beganAtMs > 50, 'the transfer was not throttled');
    });
  }
});
