import type { BackupStore } from './backup-store.ts';
import type { StoreSettings } from './store-settings.ts';

/** The store of these settings; its library is loaded now, since each costs 20 to 40 MB and most processes need none. */
export async function openStore(settings: StoreSettings): Promise<BackupStore> {
  switch (settings.kind) {
    case 's3':
      return (await import('./s3-store.ts')).createS3Store(settings);
    case 'gcs':
      return (await import('./gcs-store.ts')).createGcsStore(settings);
    case 'azure':
      return (await import('./azure-store.ts')).createAzureStore(settings);
    case 'folder':
      return (await import('./folder-store.ts')).createFolderStore(settings.folder);
  }
}
