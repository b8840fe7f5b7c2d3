import type { BackupStoreClient } from './backup-store.ts';
import type { StoreSettings } from './store-settings.ts';

/**
 * Opens the store that `settings` describes. Its client library is loaded on demand, because each library uses 20 to 40
 * MB of memory and most processes need none.
 */
export async function openStore(settings: StoreSettings): Promise<BackupStoreClient> {
  switch (settings.kind) {
    case 's3':
      return (await import('./s3-store.ts')).createS3Store(settings);
    case 'gcs':
      return (await import('./gcs-store.ts')).createGcsStore(settings);
    case 'azure':
      return (await import('./azure-store.ts')).createAzureStore(settings);
    case 'folder':
      return (await import('./local-directory-store.ts')).createLocalDirectoryStore(settings.folder);
  }
}
