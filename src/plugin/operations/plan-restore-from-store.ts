/** Plans a restore from nothing but the address of a bucket, by reading the bucket from this machine. */

import { createHash } from 'node:crypto';
import { readFile } from 'node:fs/promises';
import { openStore } from '../../adapters/backup-store/open-store.ts';
import { parseStoreUrl } from '../../adapters/backup-store/parse-store-url.ts';
import type { StoreSettings } from '../../adapters/backup-store/store-settings.ts';
import { dataIn } from '../../adapters/kube/kube-object.ts';
import type { BackupStore } from '../../api/types/backup-store.ts';
import type { EtcdClusterSpec } from '../../api/types/etcd-cluster.ts';
import type { EtcdRestoreSpec } from '../../api/types/etcd-restore.ts';
import type { PassThrough } from '../../api/types/kubernetes.ts';
import type { PointInTime } from '../../api/types/times.ts';
import { folderOf, historyIdOf } from '../../backup-catalog/backup-names.ts';
import { listHistories } from '../../backup-catalog/list-histories.ts';
import { readCatalog } from '../../backup-catalog/list-stored-backups.ts';
import { summaryOf } from '../../backup-catalog/summarize-stored-backups.ts';
import {
  encryptionKeyOf,
  requireSecrets,
  type Secrets,
  storeSettingsOf,
} from '../../jobs/job-runtime/open-job-store.ts';
import { inspectBackup } from '../../jobs/restore/inspect-backup.ts';
import type { StoreConfig } from '../../resources/backup/backup-job-config.ts';
import { clientSecretsOf, GENERATED_SECRETS } from '../../resources/backup/client-secrets.ts';
import { type SecretSource, secretSourcesOf } from '../../resources/backup/credential-mount-paths.ts';
import { nameEndingWith } from '../../resources/backup/run-name.ts';
import { opaqueSecret } from '../../resources/connection-secret.ts';
import { SECRET } from '../../resources/kubernetes-resource-kinds.ts';
import { mergeTemplate, NO_SPEC_FOR_TAKEOVER } from '../../resources/restore/cluster-template.ts';
import { pickOf } from '../../resources/restore/restore-job-config.ts';
import { errorText } from '../../runtime/error-text.ts';
import { resultText } from '../../runtime/terminal/print-result.ts';
import { timestampOf } from '../../runtime/timestamp.ts';
import type { CommandContext } from '../checked-api.ts';
import { checkedApi } from '../checked-api.ts';
import { compactTimestampOf } from '../output/compact-timestamp.ts';
import { catalogText } from '../output/format-backup-list.ts';
import { CtlError } from '../plugin-error.ts';
import type { RestorePlan } from './restore-plan.ts';

export type FromStoreOptions = StoreAccessOptions & {
  readonly backup?: string;
  readonly history?: string;
  readonly overrides?: PassThrough | undefined;
  readonly template?: EtcdClusterSpec | undefined;
  readonly pointInTime?: PointInTime | undefined;
  readonly secrets: boolean;
  readonly takeOver?: boolean;
  readonly rehearse?: boolean;
  readonly schedule?: string;
  readonly maxDataAge?: string;
};

type Found = NonNullable<Awaited<ReturnType<typeof inspectBackup>>>;

export async function planRestoreFromStore(
  context: CommandContext,
  name: string,
  options: FromStoreOptions,
): Promise<RestorePlan> {
  const { namespace, signal } = context;
  const { source, settings, key, secret } = await resolveStoreAccess(context, name, options);
  const store = await openStore(settings);
  await using _closing = { [Symbol.asyncDispose]: () => store.close() };
  const path =
    options.backup ??
    chooseFolder(await listHistories(store, '', signal), store.place, { namespace, name }, options);
  const { histories } = await readCatalog(store, path.replace(store.place, ''), signal);
  if (histories.length > 0) {
    const listed = { location: store.place, time: timestampOf(Date.now()), histories: summaryOf(histories) };
    process.stderr.write(`${catalogText([listed])}\n`);
  }
  const found = await inspectBackup({ store, key, toleratesGaps: true }, pickOf(path, options), signal);
  if (found === undefined) {
    throw new CtlError(
      'BACKUP_PLACE_UNKNOWN',
      `${path} is not a backup in ${store.place}. Correct --backup, or use --from-file for the snapshot of another tool.`,
    );
  }
  const stored = options.template === undefined ? await found.readSpec() : { ...options.template };
  if (stored === undefined && options.takeOver) {
    throw new CtlError('REQUEST_REFUSED', `${NO_SPEC_FOR_TAKEOVER} Pass the EtcdCluster with --template.`);
  }
  const template = mergeTemplate(stored, options.overrides);
  if (typeof template === 'string') {
    throw new CtlError(
      'REQUEST_REFUSED',
      `the spec for ${name} is invalid: ${template}. Correct it with --overrides.`,
    );
  }
  const secrets = options.secrets ? (await found.readSecrets())?.content : undefined;
  const spec: EtcdRestoreSpec = {
    clusterName: name,
    source: { ...source, path: path || store.place },
    ...(options.serviceAccount && { serviceAccountName: options.serviceAccount }),
    ...(secrets && { restoreSecrets: true }),
    ...(options.takeOver && { takeOver: true }),
    ...(options.rehearse ? rehearsalFieldsOf(options, template) : restoreFieldsOf(options, template, found)),
  };
  const suffix = options.schedule
    ? '-rehearsal'
    : `-${options.rehearse ? 'rehearsal' : 'restore'}-${compactTimestampOf(Date.now())}`;
  const metadata = { name: nameEndingWith(name, suffix), namespace };
  const effects = [
    ...describeData(name, found, options),
    `${stored === undefined ? 'No spec is stored with the backup, so the cluster gets the defaults' : 'The cluster gets this spec'}:\n${resultText('yaml', template, '').replaceAll(/^/gm, '  ').trimEnd()}`,
    ...describeSecrets(name, template, secrets),
    ...(secret
      ? [
          `The credentials and the key from this machine will be stored in the Secret ${secret.metadata.name}.`,
        ]
      : []),
  ];
  return {
    manifest: { apiVersion: 'etcd.etcd.io/v1alpha1', kind: 'EtcdRestore', metadata, spec },
    effects,
    secret,
  };
}

/** A restore gets exactly the spec and the history that the plan shows, even if the bucket changes. */
function restoreFieldsOf(
  { pointInTime }: FromStoreOptions,
  clusterTemplate: EtcdClusterSpec,
  { manifest, selection, hasGap }: Found,
): Partial<EtcdRestoreSpec> {
  const point = hasGap && selection ? { revision: selection.revision } : pointInTime;
  return { history: historyIdOf(manifest.cluster), ...(point && { pointInTime: point }), clusterTemplate };
}

/** A rehearsal follows the newest spec and history. */
function rehearsalFieldsOf(
  options: FromStoreOptions,
  clusterTemplate: EtcdClusterSpec,
): Partial<EtcdRestoreSpec> {
  const { schedule, maxDataAge, history, pointInTime, overrides, template } = options;
  const specFields = template === undefined ? { clusterOverrides: overrides } : { clusterTemplate };
  const fields = { dryRun: true, schedule, maxDataAge, history, pointInTime, ...specFields };
  return Object.fromEntries(Object.entries(fields).filter(([, value]) => value !== undefined));
}

/** Returns the directory of the cluster with this name. A copy can also come from the only cluster in the store. */
function chooseFolder(
  histories: readonly { readonly folder: string }[],
  place: string,
  cluster: { readonly namespace: string; readonly name: string },
  { takeOver }: FromStoreOptions,
): string {
  const all = [...new Set(histories.map(({ folder }) => folder))];
  const [only, second] =
    [`/${folderOf(cluster)}`, `/${cluster.name}/`, ...(takeOver ? [] : [''])]
      .map((end) => all.filter((folder) => `/${folder}`.endsWith(end)))
      .find(({ length }) => length > 0) ?? [];
  if (only !== undefined && second === undefined) {
    return only;
  }
  const problem =
    only === undefined
      ? `has no directory for a cluster named ${cluster.name}`
      : 'holds the backups of several clusters';
  const listed = all.slice(0, 20).map((folder) => JSON.stringify(folder));
  throw new CtlError(
    'BACKUP_PLACE_UNKNOWN',
    all.length === 0
      ? `${place} holds no backups. Correct --from.`
      : `${place} ${problem}. Select one with --backup: ${listed.join(', ')}.`,
  );
}

function describeData(
  name: string,
  found: Found,
  { rehearse, takeOver }: FromStoreOptions,
): readonly string[] {
  const { manifest, selection, newestMs, remarks, folder } = found;
  const data = `revision ${selection?.revision ?? manifest.etcd.revision} of backup history ${historyIdOf(manifest.cluster)}${folder ? ` in ${folder}` : ''}`;
  return [
    rehearse
      ? `A rehearsal will restore ${data}, without creating a cluster.`
      : `${name} will be created, and restored to ${data}. Restart all clients that hold locks or leases afterward.`,
    `The newest restorable write is from ${timestampOf(newestMs)} (${Math.round((Date.now() - newestMs) / 1_000)} s ago).`,
    ...remarks,
    ...(takeOver
      ? [
          'The old cluster will be marked as superseded in this bucket. It stops if it reads the mark and has onSuperseded: Stop.',
        ]
      : []),
  ];
}

function describeSecrets(name: string, template: EtcdClusterSpec, stored: object = {}): readonly string[] {
  const groups = Object.groupBy(clientSecretsOf(name, template), ({ id, keys }) =>
    id in stored ? 'stored' : keys === undefined ? 'generated' : 'missing',
  );
  const sentences = {
    stored: 'These Secrets are restored from the backup',
    generated: GENERATED_SECRETS,
    missing: 'These Secrets are not restored, and the cluster needs them. Create them first',
  };
  return Object.entries(groups).map(
    ([group, secrets]) =>
      `${sentences[group as keyof typeof sentences]}: ${secrets.map((each) => each.name).join(', ')}.`,
  );
}

type StoreAccessOptions = {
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
    throw new CtlError(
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
    throw new CtlError(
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
        throw new CtlError('FILE_UNUSABLE', `cannot read ${path}: ${errorText(error)}.`);
      });
}

function withoutEmpty<T extends object>(fields: T): { [K in keyof T]?: Exclude<T[K], undefined | ''> } {
  return Object.fromEntries(Object.entries(fields).filter(([, value]) => value)) as object;
}
