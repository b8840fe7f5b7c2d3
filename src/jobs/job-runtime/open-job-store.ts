/** Opens the backup store of a Job with the Secrets of its Pod. */

import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { openStore } from '../../adapters/backup-store/open-store.ts';
import { rateLimitedStore } from '../../adapters/backup-store/rate-limited-store.ts';
import type { StoreSettings } from '../../adapters/backup-store/store-settings.ts';
import type { BackupStore } from '../../api/types/backup-store.ts';
import type { BackupJobConfig } from '../../resources/backup/backup-job-config.ts';
import {
  BACKUPS_PATH,
  SECRET_FILES,
  SECRETS_PATH,
  type SecretFile,
  type SecretSource,
  secretPathOf,
} from '../../resources/backup/credential-mount-paths.ts';
import type { StoreConfig } from '../../resources/backup/store-config.ts';
import { errorCode } from '../../runtime/error-text.ts';
import { type BackupKey, type KeyedStore, parseBackupKey } from '../backup-format/encryption.ts';

type JobStoreConfig = Pick<BackupJobConfig, 'store' | 'secrets' | 'isEncrypted' | 'bytesPerSecond'>;

export type OpenedStore = KeyedStore & AsyncDisposable;

/** Opens the store of a Job, using the Secrets that are mounted in its Pod. */
export async function openJobStore(
  config: JobStoreConfig,
  secrets = readSecrets(config.secrets),
): Promise<OpenedStore> {
  const key = config.isEncrypted ? encryptionKeyOf(secrets) : undefined;
  Object.assign(process.env, proxyExceptionFor(config.store, process.env));
  const store = await openStore(storeSettingsOf(config.store, secrets));
  return {
    store: config.bytesPerSecond === undefined ? store : rateLimitedStore(store, config.bytesPerSecond),
    key,
    [Symbol.asyncDispose]: () => store.close(),
  };
}

/**
 * Returns the variables that make every store client bypass the proxy for a Service of this Kubernetes cluster.
 * Platforms inject a `NO_PROXY` without the cluster domain, and no proxy can resolve such a name.
 */
export function proxyExceptionFor(
  { s3, gcs, azure }: Omit<BackupStore, 'local'>,
  environment: NodeJS.ProcessEnv,
): NodeJS.ProcessEnv {
  const host = URL.parse((s3 ?? gcs ?? azure)?.endpoint ?? '')?.hostname ?? '';
  const exceptions = (environment['no_proxy'] || environment['NO_PROXY'] || '').split(',').filter(Boolean);
  const value = [...new Set([...exceptions, host])].join(',');
  return /^[\w-]+$|\.svc(\.[\w.-]*(local|internal))?$/.test(host) && !exceptions.includes('*')
    ? { NO_PROXY: value, no_proxy: value }
    : {};
}

class SecretMissingError extends Error {
  readonly code = 'SECRET_MISSING';
}

class BackupKeyUnusableError extends Error {
  readonly code = 'BACKUP_KEY_UNUSABLE';
}

export type Secrets = { readonly [file in SecretFile]?: string };

/**
 * Reads the Secrets that are mounted in the Pod of a Job. A missing value never falls back to another identity. @throws
 * SecretMissingError
 */
export function readSecrets(sources: readonly SecretSource[] | undefined, directory = SECRETS_PATH): Secrets {
  // An operator of an earlier release lists no sources, and mounts one key for each file.
  const candidates = sources ?? SECRET_FILES.map((file) => ({ file, keys: [file] }));
  const secrets: Secrets = Object.fromEntries(
    candidates.flatMap(({ file, keys }) => {
      const value = keys
        .map((_, index) => readValue(join(directory, secretPathOf(file, index))))
        .find(Boolean);
      return value === undefined ? [] : [[file, value]];
    }),
  );
  requireSecrets(sources ?? [], secrets);
  return secrets;
}

/** @throws SecretMissingError unless each required value is present */
export function requireSecrets(sources: readonly SecretSource[], secrets: Secrets): void {
  for (const [group, members] of Map.groupBy(sources, (source) => source.group)) {
    const [first] = members;
    if (
      group !== undefined &&
      first !== undefined &&
      members.every(({ file }) => secrets[file] === undefined)
    ) {
      const keys = members.flatMap((each) => each.keys).join(' or ');
      throw new SecretMissingError(
        `the Secret ${first.secret} does not exist or has no key ${keys}; create it, or correct ${first.field}`,
      );
    }
  }
}

function readValue(path: string): string | undefined {
  try {
    return readFileSync(path, 'utf8').trim();
  } catch (error) {
    if (errorCode(error) === 'ENOENT') {
      return undefined;
    }
    throw error;
  }
}

/** @throws BackupKeyUnusableError */
export function encryptionKeyOf(secrets: Secrets): BackupKey {
  const key = parseBackupKey(secrets.key ?? '');
  if ('invalid' in key) {
    throw new BackupKeyUnusableError(`the Secret in encryption.keySecret has no usable key: ${key.invalid}`);
  }
  return key;
}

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
