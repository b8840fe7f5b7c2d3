import { join } from 'node:path';
import type { StoreSettings } from '../../adapters/backup-store/store-settings.ts';
import { BACKUPS_PATH } from '../../resources/backup/credential-mount-paths.ts';
import type { StoreConfig } from '../../resources/backup/store-config.ts';
import type { Secrets } from './read-mounted-secrets.ts';

/** Returns the settings of a Job's store. */
export function storeSettingsOf(store: StoreConfig, secrets: Secrets): StoreSettings {
  switch (store.storageType) {
    case 'S3': {
      const { bucket, region, endpoint, path = '', forcePathStyle = false, kmsKeyID } = store.s3;
      const { serverSideEncryption: algorithm = kmsKeyID === undefined ? undefined : 'aws:kms' } = store.s3;
      const { accessKey: accessKeyId, secretKey: secretAccessKey, sessionToken } = secrets;
      return {
        kind: 's3',
        bucket,
        path,
        region,
        endpoint,
        forcePathStyle,
        ca: secrets['ca.crt'],
        credentials:
          accessKeyId === undefined || secretAccessKey === undefined
            ? undefined
            : { accessKeyId, secretAccessKey, ...(sessionToken === undefined ? {} : { sessionToken }) },
        encryption: algorithm && { algorithm, kmsKeyId: kmsKeyID },
      };
    }
    case 'GCS': {
      const { bucket, path = '', endpoint, kmsKeyName } = store.gcs;
      return { kind: 'gcs', bucket, path, endpoint, kmsKeyName, serviceAccount: secrets.serviceAccount };
    }
    case 'Azure': {
      const { account, container, path = '', endpoint, encryptionScope } = store.azure;
      const { accountKey, sasToken } = secrets;
      return { kind: 'azure', account, container, path, endpoint, encryptionScope, accountKey, sasToken };
    }
    case 'Local':
      return { kind: 'folder', folder: join(BACKUPS_PATH, store.local.path ?? '') };
  }
}
