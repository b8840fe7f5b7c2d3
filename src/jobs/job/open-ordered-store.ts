import type { BackupStore } from '../../adapters/storage/backup-store.ts';
import { openStore } from '../../adapters/storage/open-store.ts';
import { rateLimitedStore } from '../../adapters/storage/rate-limited-store.ts';
import type { BackupOrder } from '../../resources/backup/backup-order.ts';
import type { BackupKey } from '../format/key.ts';
import { keyIn, readSecrets } from './read-secrets.ts';
import { storeSettingsOf } from './store-settings-of.ts';

type StoreOrder = Pick<BackupOrder, 'store' | 'secrets' | 'isEncrypted' | 'bytesPerSecond'>;

export type OpenedStore = AsyncDisposable & {
  readonly store: BackupStore;
  readonly key: BackupKey | undefined;
};

/** Opens the store of a Job with its mounted Secrets. */
export async function openOrderedStore(
  order: StoreOrder,
  secrets = readSecrets(order.secrets),
): Promise<OpenedStore> {
  const key = order.isEncrypted ? keyIn(secrets) : undefined;
  const store = await openStore(storeSettingsOf(order.store, secrets));
  return {
    store: order.bytesPerSecond === undefined ? store : rateLimitedStore(store, order.bytesPerSecond),
    key,
    [Symbol.asyncDispose]: () => store.close(),
  };
}
