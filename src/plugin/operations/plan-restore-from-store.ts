/** Plans a restore from nothing but the address of a bucket, by reading the bucket from this machine. */

import { openStore } from '../../adapters/backup-store/open-store.ts';
import type { EtcdClusterSpec } from '../../api/types/etcd-cluster.ts';
import type { EtcdRestoreSpec } from '../../api/types/etcd-restore.ts';
import type { PassThrough } from '../../api/types/kubernetes.ts';
import type { PointInTime } from '../../api/types/times.ts';
import { folderOf, historyIdOf } from '../../backup-catalog/backup-names.ts';
import { listHistories } from '../../backup-catalog/list-histories.ts';
import { readCatalog } from '../../backup-catalog/list-stored-backups.ts';
import { summarizeStoredBackups } from '../../backup-catalog/summarize-stored-backups.ts';
import { inspectBackup } from '../../jobs/restore/inspect-backup.ts';
import { clientSecretsOf, GENERATED_SECRETS } from '../../resources/backup/client-secrets.ts';
import { nameEndingWith } from '../../resources/backup/run-name.ts';
import { mergeTemplate, NO_SPEC_FOR_TAKEOVER } from '../../resources/restore/cluster-template.ts';
import { pickOf } from '../../resources/restore/restore-job-config.ts';
import { resultText } from '../../runtime/terminal/print-result.ts';
import { timestampOf } from '../../runtime/timestamp.ts';
import type { CommandContext } from '../checked-api.ts';
import { compactTimestampOf } from '../output/compact-timestamp.ts';
import { formatBackupList } from '../output/format-backup-list.ts';
import { PluginError } from '../plugin-error.ts';
import type { RestorePlan } from './restore-plan.ts';
import type { StoreAccessOptions } from './store-access.ts';
import { resolveStoreAccess } from './store-access.ts';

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
    const listed = {
      location: store.place,
      time: timestampOf(Date.now()),
      histories: summarizeStoredBackups(histories),
    };
    process.stderr.write(`${formatBackupList([listed])}\n`);
  }

  const found = await inspectBackup({ store, key, toleratesGaps: true }, pickOf(path, options), signal);
  if (found === undefined) {
    throw new PluginError(
      'BACKUP_PLACE_UNKNOWN',
      `${path} is not a backup in ${store.place}. Correct --backup, or use --from-file for the snapshot of another tool.`,
    );
  }

  const stored = options.template === undefined ? await found.readSpec() : { ...options.template };
  if (stored === undefined && options.takeOver) {
    throw new PluginError('REQUEST_REFUSED', `${NO_SPEC_FOR_TAKEOVER} Pass the EtcdCluster with --template.`);
  }
  const template = mergeTemplate(stored, options.overrides);
  if (typeof template === 'string') {
    throw new PluginError(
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
  throw new PluginError(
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
