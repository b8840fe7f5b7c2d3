import { openStore } from '../../adapters/backup-store/open-store.ts';
import { rateLimitedStore } from '../../adapters/backup-store/rate-limited-store.ts';
import type { BackupJobConfig } from '../../resources/backup/backup-job-config.ts';
import type { KeyedStore } from '../backup-format/encryption-keys.ts';
import { encryptionKeyOf, readSecrets } from './read-mounted-secrets.ts';
import { storeSettingsOf } from './store-settings.ts';

type JobStoreConfig = Pick<BackupJobConfig, 'store' | 'secrets' | 'isEncrypted' | 'bytesPerSecond'>;

export type OpenedStore = KeyedStore & AsyncDisposable;

/** Opens the store of a Job, using the Secrets that are mounted in its Pod. */
export async function openJobStore(
  config: JobStoreConfig,
  secrets = readSecrets(config.secrets),
): Promise<OpenedStore> {
  const key = config.isEncrypted ? encryptionKeyOf(secrets) : undefined;
  const store = await openStore(storeSettingsOf(config.store, secrets));
  return {
    store: config.bytesPerSecond === undefined ? store : rateLimitedStore(store, config.bytesPerSecond),
    key,
    [Symbol.asyncDispose]: () => store.close(),
  };
}
