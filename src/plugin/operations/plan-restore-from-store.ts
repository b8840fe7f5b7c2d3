/** Plans a restore from nothing but the address of a bucket, by reading the bucket from this machine. */

import { openStore } from '../../adapters/backup-store/open-store.ts';
import type { EtcdClusterSpec } from '../../api/types/etcd-cluster.ts';
import type { EtcdRestoreSpec } from '../../api/types/etcd-restore.ts';
import type { PassThrough } from '../../api/types/kubernetes.ts';
import type { PointInTime } from '../../api/types/times.ts';
import { historyIdOf } from '../../backup-catalog/backup-names.ts';
import { listHistories } from '../../backup-catalog/list-histories.ts';
import { readCatalog } from '../../backup-catalog/list-stored-backups.ts';
import { summarizeStoredBackups } from '../../backup-catalog/summarize-stored-backups.ts';
import { inspectBackup } from '../../jobs/restore/inspect-backup.ts';
import { DEFAULT_ETCD_VERSION } from '../../model/etcd-version.ts';
import { clientSecretsOf, GENERATED_SECRETS } from '../../resources/backup/client-secrets.ts';
import { nameEndingWith } from '../../resources/backup/run-name.ts';
import { mergeTemplate, NO_SPEC_FOR_TAKEOVER } from '../../resources/restore/cluster-template.ts';
import { pickOf } from '../../resources/restore/restore-job-config.ts';
import { resultText } from '../../runtime/terminal/print-result.ts';
import { timestampOf } from '../../runtime/timestamp.ts';
import type { CommandContext } from '../checked-api.ts';
import { compactTimestampOf } from '../output/compact-timestamp.ts';
import { formatBackupList } from '../output/format-backup-list.ts';
import { shellWordOf } from '../output/shell-word.ts';
import { PluginError } from '../plugin-error.ts';
import { type RestorePlan, TAKEOVER_EFFECT } from './restore-plan.ts';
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
  /** Set if the manifest is only printed. It can then be applied much later. */
  readonly dryRun?: boolean;
  /** The command as the user typed it. */
  readonly command: string;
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
    options.backup ?? chooseFolder(await listHistories(store, '', signal), store.place, name, options);
  const { histories } = await readCatalog(store, path.replace(store.place, ''), signal);
  if (histories.length > 0) {
    const listed = {
      location: store.place,
      time: timestampOf(Date.now()),
      histories: summarizeStoredBackups(histories),
    };
    process.stderr.write(`${formatBackupList([listed])}\n`);
  }

  const found = await inspectBackup(
    { store, key, toleratesGaps: true, selectWith: `${options.command} --history ` },
    pickOf(path, options),
    signal,
  );
  if (found === undefined) {
    throw new PluginError(
      'BACKUP_PLACE_UNKNOWN',
      `${path} is not a backup in ${store.place}. Correct --backup, or use --from-file for the snapshot of another tool.`,
    );
  }

  const stored = options.template === undefined ? await found.readSpec() : { ...options.template };
  if (stored === undefined && (options.takeOver || options.rehearse)) {
    throw new PluginError('REQUEST_REFUSED', `${NO_SPEC_FOR_TAKEOVER} Pass the EtcdCluster with --template.`);
  }
  const template = mergeTemplate(stored, options.overrides);
  if (typeof template === 'string') {
    throw new PluginError(
      'REQUEST_REFUSED',
      `the spec for ${name} is invalid: ${template}. Correct it with --overrides.`,
    );
  }

  const secrets = options.secrets ? await found.readSecrets() : undefined;
  const spec: EtcdRestoreSpec = {
    clusterName: name,
    source: { ...source, path: path || store.place },
    ...(options.serviceAccount && { serviceAccountName: options.serviceAccount }),
    ...(secrets && { restoreSecrets: true }),
    ...(options.takeOver && { takeOver: true }),
    ...(isStartedNow(options)
      ? confirmedFieldsOf(options, template, found)
      : requestedFieldsOf(options, template)),
  };
  const suffix = options.schedule
    ? '-rehearsal'
    : `-${options.rehearse ? 'rehearsal' : 'restore'}-${compactTimestampOf(Date.now())}`;
  const metadata = { name: nameEndingWith(name, suffix), namespace };

  const effects = [
    ...describeData(name, found, options),
    ...describeSpec(template, stored !== undefined, found),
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
    clusterTemplate: template,
  };
}

function isStartedNow({ rehearse, dryRun }: FromStoreOptions): boolean {
  return !rehearse && !dryRun;
}

/** A printed manifest and a rehearsal have only what the user gave, so they follow the bucket. */
function requestedFieldsOf(
  options: FromStoreOptions,
  clusterTemplate: EtcdClusterSpec,
): Partial<EtcdRestoreSpec> {
  const { rehearse: dryRun, schedule, maxDataAge, history, pointInTime, overrides, template } = options;
  const specFields = template === undefined ? { clusterOverrides: overrides } : { clusterTemplate };
  const fields = { dryRun, schedule, maxDataAge, history, pointInTime, ...specFields };
  return Object.fromEntries(Object.entries(fields).filter(([, value]) => value !== undefined));
}

/**
 * A restore that starts now gets what its plan shows, because a writer of the store could change that. A replica can
 * lack objects, and by confirming the plan, the user accepts the loss of the later writes.
 */
function confirmedFieldsOf(
  options: FromStoreOptions,
  clusterTemplate: EtcdClusterSpec,
  { hasGap, manifest, selection }: Found,
): Partial<EtcdRestoreSpec> {
  const pointInTime = hasGap && selection ? { revision: selection.revision } : options.pointInTime;
  return { clusterTemplate, history: historyIdOf(manifest.cluster), ...(pointInTime && { pointInTime }) };
}

/**
 * Returns the only directory of a cluster with this name. The one in this namespace can be that of a copy. A copy can
 * also come from the only cluster in the store.
 */
export function chooseFolder(
  histories: readonly { readonly folder: string }[],
  place: string,
  name: string,
  { takeOver, command }: Pick<FromStoreOptions, 'takeOver' | 'command'>,
): string {
  const all = [...new Set(histories.map(({ folder }) => folder))];
  const named = all.filter((folder) => `/${folder}`.endsWith(`/${name}/`));
  const [only, second] = named.length > 0 || takeOver ? named : all;
  if (only !== undefined && second === undefined) {
    return only;
  }

  const problem =
    named.length === 0
      ? `has no directory for a cluster named ${name}`
      : `holds the backups of several clusters named ${name}`;
  const commands = (named.length === 0 ? all : named)
    .slice(0, 20)
    .map((folder) => `\n  ${command} --backup ${shellWordOf(folder || place)}`);
  throw new PluginError(
    'BACKUP_PLACE_UNKNOWN',
    all.length === 0
      ? `${place} holds no backups. Correct --from.`
      : `${place} ${problem}. Select one:${commands.join('')}`,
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
    ...(takeOver && !rehearse ? [TAKEOVER_EFFECT] : []),
  ];
}

function describeSpec(spec: EtcdClusterSpec, isStored: boolean, { manifest }: Found): readonly string[] {
  const title = isStored
    ? 'The cluster gets this spec'
    : 'No spec is stored with the backup, so the cluster gets the defaults';
  return [
    `The backup is from etcd ${manifest.etcd.version}, and the cluster runs etcd ${(spec.version ?? DEFAULT_ETCD_VERSION).replace('v', '')}.`,
    `${title}:\n${resultText('yaml', spec, '').replaceAll(/^/gm, '  ').trimEnd()}`,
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
