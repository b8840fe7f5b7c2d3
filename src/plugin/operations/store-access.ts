import { createHash } from 'node:crypto';
import { readFile } from 'node:fs/promises';
import { parseStoreUrl } from '../../adapters/backup-store/parse-store-url.ts';
import type { StoreSettings } from '../../adapters/backup-store/store-settings.ts';
import { dataIn } from '../../adapters/kube/kube-object.ts';
import type { BackupStore } from '../../api/types/backup-store.ts';
import {
  encryptionKeyOf,
  requireSecrets,
  type Secrets,
  storeSettingsOf,
} from '../../jobs/job-runtime/open-job-store.ts';
import { type SecretSource, secretSourcesOf } from '../../resources/backup/credential-mount-paths.ts';
import { nameEndingWith } from '../../resources/backup/run-name.ts';
import type { StoreConfig } from '../../resources/backup/store-config.ts';
import { opaqueSecret } from '../../resources/connection-secret.ts';
import { SECRET } from '../../resources/kubernetes-resource-kinds.ts';
import { errorText } from '../../runtime/error-text.ts';
import type { CommandContext } from '../checked-api.ts';
import { checkedApi } from '../checked-api.ts';
import { PluginError } from '../plugin-error.ts';

export type StoreAccessOptions = {
  readonly from: string;
  readonly credentialsSecret?: string;
  readonly serviceAccount?: string;
  readonly keySecret?: string;
  readonly keyFile?: string;
};

/**
 * Gives this machine and the restore Job access to the same bucket, with the same credentials and key. `secret` must be
 * created before the restore. It has the credentials and the key that no existing Secret has.
 */
export async function resolveStoreAccess(
  context: CommandContext,
  cluster: string,
  options: StoreAccessOptions,
) {
  const { env } = process;
  const bucket = parseStoreUrl(options.from, env);
  if (bucket === undefined || bucket.kind === 'folder') {
    throw new PluginError(
      'BACKUP_PLACE_UNKNOWN',
      `--from must be a URL that starts with s3://, gs:// or azure://, but is "${options.from}".`,
    );
  }

  const usesEnvironment = (options.credentialsSecret ?? options.serviceAccount) === undefined;
  const { ca, caSecret } = await findCa(context, bucket, options.credentialsSecret);
  const given = withoutEmpty({
    ...(usesEnvironment && (await credentialsOf(bucket))),
    'ca.crt': ca,
    key: await readText(options.keyFile),
  });

  // The name follows from the content, so the Secret of an earlier restore is never overwritten.
  const digest = createHash('sha256').update(JSON.stringify(given)).digest('hex').slice(0, 8);
  const own = nameEndingWith(cluster, `-store-${digest}`);
  const keySecret = options.keyFile === undefined ? options.keySecret : own;
  const store = storeOf(bucket, usesEnvironment ? own : options.credentialsSecret, caSecret ?? (ca && own));
  const encryption = keySecret === undefined ? undefined : { keySecret: { name: keySecret } };

  const existing = secretSourcesOf(store, encryption).filter(({ secret }) => secret !== own);
  const values: Secrets = { ...given, ...(await readValues(context, existing)) };

  return {
    source: { ...store, ...(encryption && { encryption }) },
    // With a ServiceAccount, this machine uses its own credentials.
    settings:
      options.credentialsSecret === undefined && !usesEnvironment
        ? bucket
        : storeSettingsOf(store as StoreConfig, values),
    key: encryption && encryptionKeyOf(values),
    secret:
      Object.keys(given).length === 0
        ? undefined
        : opaqueSecret({ name: own, namespace: context.namespace, labels: {} }, given),
  };
}

type Bucket = Exclude<StoreSettings, { readonly kind: 'folder' }>;

/** Returns the CA of a private S3 endpoint, or the name of the existing Secret that has it. */
async function findCa(
  context: CommandContext,
  { kind, endpoint }: Bucket,
  secret: string | undefined,
): Promise<{ readonly ca?: string | undefined; readonly caSecret?: string }> {
  if (kind !== 's3' || !endpoint?.startsWith('https:')) {
    return {};
  }
  if (secret === undefined) {
    return { ca: await readText(process.env['AWS_CA_BUNDLE']) };
  }
  return (await findSecret(context, secret))?.has('ca.crt') ? { caSecret: secret } : {};
}

async function credentialsOf(bucket: Bucket): Promise<Secrets> {
  const { env } = process;
  const {
    AWS_ACCESS_KEY_ID: accessKey,
    AWS_SECRET_ACCESS_KEY: secretKey,
    AWS_SESSION_TOKEN: sessionToken,
  } = env;
  const [variables, values] =
    bucket.kind === 's3'
      ? [
          'AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY',
          accessKey && secretKey ? { accessKey, secretKey, sessionToken } : {},
        ]
      : bucket.kind === 'gcs'
        ? [
            'GOOGLE_APPLICATION_CREDENTIALS',
            { serviceAccount: await readText(env['GOOGLE_APPLICATION_CREDENTIALS']) },
          ]
        : [
            'AZURE_STORAGE_KEY or AZURE_STORAGE_SAS_TOKEN',
            { accountKey: bucket.accountKey, sasToken: bucket.sasToken },
          ];

  if (!Object.values(values).some(Boolean)) {
    throw new PluginError(
      'REQUEST_REFUSED',
      `the restore Job needs credentials for the bucket. Set ${variables}, or use --credentials-secret or --service-account.`,
    );
  }
  return withoutEmpty(values);
}

function storeOf(bucket: Bucket, credentials: string | undefined, caSecret: string | undefined): BackupStore {
  const { path, endpoint } = bucket;
  const common = withoutEmpty({ path, endpoint, credentialsSecret: credentials && { name: credentials } });
  switch (bucket.kind) {
    case 's3': {
      const { region, forcePathStyle } = bucket;
      const more = withoutEmpty({ region, forcePathStyle, caSecret: caSecret && { name: caSecret } });
      return { storageType: 'S3', s3: { bucket: bucket.bucket, ...common, ...more } };
    }
    case 'gcs':
      return { storageType: 'GCS', gcs: { bucket: bucket.bucket, ...common } };
    case 'azure':
      return {
        storageType: 'Azure',
        azure: { account: bucket.account, container: bucket.container, ...common },
      };
  }
}

async function readValues(context: CommandContext, sources: readonly SecretSource[]): Promise<Secrets> {
  const values: Record<string, string> = {};
  for (const [name, group] of Map.groupBy(sources, ({ secret }) => secret)) {
    const secret = await findSecret(context, name);
    for (const { file, keys } of group) {
      Object.assign(
        values,
        withoutEmpty({ [file]: keys.map((key) => secret?.get(key)?.trim()).find(Boolean) }),
      );
    }
  }
  // A missing value must not fall back to the credentials of this machine.
  requireSecrets(sources, values);
  return values;
}

async function findSecret(context: CommandContext, name: string) {
  const secret = await checkedApi(context).find(SECRET, { namespace: context.namespace, name });
  return secret && dataIn(secret);
}

async function readText(path: string | undefined): Promise<string | undefined> {
  return path === undefined
    ? undefined
    : readFile(path, 'utf8').catch((error: unknown) => {
        throw new PluginError('FILE_UNUSABLE', `cannot read ${path}: ${errorText(error)}.`);
      });
}

function withoutEmpty<T extends object>(fields: T): { [K in keyof T]?: Exclude<T[K], undefined | ''> } {
  return Object.fromEntries(Object.entries(fields).filter(([, value]) => value)) as object;
}
