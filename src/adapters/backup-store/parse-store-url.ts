/** Derives the settings of a store from a URL or a directory, for the command line. */
import { resolve } from 'node:path';
import type { StoreSettings } from './store-settings.ts';

type Environment = Readonly<Record<string, string | undefined>>;

/**
 * Returns undefined if `text` is a URL with an unknown scheme. Credentials come from the providers' standard
 * environment variables.
 */
export function parseStoreUrl(text: string, environment: Environment): StoreSettings | undefined {
  const [, scheme, host = '', path = ''] = /^(\w+):\/\/([^/]*)\/?(.*)$/.exec(text) ?? [];
  switch (scheme) {
    case undefined:
      return { kind: 'folder', folder: resolve(text) };
    case 's3':
      return host === '' ? undefined : s3SettingsOf(host, path, environment);
    case 'gs':
      return { kind: 'gcs', bucket: host, path, endpoint: undefined, serviceAccount: undefined };
    case 'azure': {
      const [container = '', ...rest] = path.split('/');
      return {
        kind: 'azure',
        account: host,
        container,
        path: rest.join('/'),
        endpoint: environment['AZURE_STORAGE_SERVICE_ENDPOINT'],
        accountKey: environment['AZURE_STORAGE_KEY'],
        sasToken: environment['AZURE_STORAGE_SAS_TOKEN'],
      };
    }
    default:
      return undefined;
  }
}

export function s3SettingsOf(bucket: string, path: string, environment: Environment): StoreSettings {
  const endpoint = environment['AWS_ENDPOINT_URL_S3'] ?? environment['AWS_ENDPOINT_URL'];
  return {
    kind: 's3',
    bucket,
    path,
    region: environment['AWS_REGION'],
    endpoint,
    // Stores other than AWS rarely have a host name for each bucket.
    forcePathStyle: endpoint !== undefined,
    credentials: undefined,
    ca: undefined,
  };
}
