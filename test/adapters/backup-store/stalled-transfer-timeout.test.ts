import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import type { BackupStoreClient } from '../../../src/adapters/backup-store/backup-store.ts';
import { stallGuardedStore } from '../../../src/adapters/backup-store/stalled-transfer-timeout.ts';
import { aMemoryStore } from '../../jobs/support/memory-store.ts';
import { itSatisfiesStoreContract } from './store-contract.ts';

describe('a store with a stall timeout', () => {
  itSatisfiesStoreContract(async () => stallGuardedStore(aMemoryStore(), 60_000));

  it('releases a listing that the caller stops early', async (t) => {
    let isReleased = false;
    const list: BackupStoreClient['list'] = async function* () {
      try {
        yield { name: 'a', bytes: 0, modifiedAtMs: 0 };
      } finally {
        isReleased = true;
      }
    };
    for await (const _ of stallGuardedStore({ ...aMemoryStore(), list }, 60_000).list('', t.signal)) {
      break;
    }
    assert.equal(isReleased, true);
  });

  it('aborts a listing that stalls, and does not wait for it', async (t) => {
    let inner: AbortSignal | undefined;
    const list: BackupStoreClient['list'] = async function* (_prefix, signal) {
      inner = signal;
      yield await new Promise<never>(() => {});
    };
    const store = stallGuardedStore({ ...aMemoryStore(), list }, 1);
    await assert.rejects(Array.fromAsync(store.list('', t.signal)), { code: 'STORE_UNREACHABLE' });
    assert.equal(inner?.aborted, true);
  });
});
