/** The Secrets of a store, as files in one directory of a Job's Pod. */
import type { BackupEncryption, BackupStore } from '../../api/types/backup-store.ts';

export const SECRETS_PATH = '/etc/quorate/store';

/** The mount path of the volume of a `Local` store. */
export const BACKUPS_PATH = '/backups';

export const SECRET_FILES = [
  'accessKey',
  'secretKey',
  'sessionToken',
  'serviceAccount',
  'accountKey',
  'sasToken',
  'ca.crt',
  'key',
] as const;

export type SecretFile = (typeof SECRET_FILES)[number];

/** One value that a Job reads from a Secret. */
export type SecretSource = {
  readonly file: SecretFile;
  readonly secret: string;
  /** The keys that may hold the value, in order of preference. */
  readonly keys: string[];
  /** The field that names the Secret. */
  readonly field: string;
  /** At least one source of each group must have a value. A source without a group is optional. */
  readonly group?: string;
};

/** The key names to try if the user specifies none: quorate's names, and those that the cloud providers' tools use. */
const DEFAULT_KEYS: Readonly<Record<SecretFile, readonly string[]>> = {
  accessKey: ['accessKey', 'AWS_ACCESS_KEY_ID', 'ACCESS_KEY_ID'],
  secretKey: ['secretKey', 'AWS_SECRET_ACCESS_KEY', 'SECRET_ACCESS_KEY'],
  sessionToken: ['sessionToken', 'AWS_SESSION_TOKEN'],
  serviceAccount: ['serviceAccount', 'credentials.json', 'key.json'],
  accountKey: ['accountKey', 'AZURE_STORAGE_KEY', 'AZURE_STORAGE_ACCOUNT_KEY'],
  sasToken: ['sasToken', 'AZURE_STORAGE_SAS_TOKEN'],
  'ca.crt': ['ca.crt'],
  key: ['key'],
};

/** Returns the name of the file that holds the value of the key with this index. */
export function secretPathOf(file: SecretFile, index: number): string {
  return index === 0 ? file : `${file}.${index}`;
}

export function secretSourcesOf(
  { s3, gcs, azure }: BackupStore,
  encryption: BackupEncryption | undefined,
): SecretSource[] {
  const { name: aws, keys: awsKeys } = s3?.credentialsSecret ?? {};
  const { name: blob, keys: blobKeys } = azure?.credentialsSecret ?? {};
  const s3Field = (other: string): string => (aws === undefined ? other : 's3.credentialsSecret');
  // If the user specifies the name of one Azure key, the default names of the other key are not tried.
  const azureSource = (file: 'accountKey' | 'sasToken'): SecretSource[] =>
    blobKeys?.[file] === undefined && (blobKeys?.accountKey ?? blobKeys?.sasToken) !== undefined
      ? []
      : source(file, 'azure.credentialsSecret', blob, blobKeys?.[file], 'azure');

  return [
    ...source('accessKey', s3Field('s3.accessKeySecret'), aws ?? s3?.accessKeySecret, awsKeys?.accessKey),
    ...source('secretKey', s3Field('s3.secretKeySecret'), aws ?? s3?.secretKeySecret, awsKeys?.secretKey),
    ...source(
      'sessionToken',
      's3.credentialsSecret',
      aws,
      awsKeys?.sessionToken,
      awsKeys?.sessionToken ?? null,
    ),
    ...source('ca.crt', 's3.caSecret', s3?.caSecret?.name, s3?.caSecret?.key),
    ...source(
      'serviceAccount',
      'gcs.credentialsSecret',
      gcs?.credentialsSecret?.name,
      gcs?.credentialsSecret?.key,
    ),
    ...azureSource('accountKey'),
    ...azureSource('sasToken'),
    ...source('key', 'encryption.keySecret', encryption?.keySecret.name, encryption?.keySecret.key),
  ];
}

function source(
  file: SecretFile,
  field: string,
  secret: string | undefined,
  keyName: string | undefined,
  group: string | null = file,
): SecretSource[] {
  const keys = keyName === undefined ? [...DEFAULT_KEYS[file]] : [keyName];
  return secret === undefined ? [] : [{ file, secret, keys, field, ...(group === null ? {} : { group }) }];
}

/** Returns whether the Pod's cloud identity is used to access the store, because the spec refers to no Secret. */
export function usesPodIdentity({ s3, gcs, azure, local }: BackupStore): boolean {
  return (
    (local ??
      s3?.credentialsSecret ??
      s3?.accessKeySecret ??
      gcs?.credentialsSecret ??
      azure?.credentialsSecret) === undefined
  );
}
