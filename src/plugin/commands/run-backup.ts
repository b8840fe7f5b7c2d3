/** Implements `kubectl etcd backup` and `backups`. */

import type { Command } from 'commander';
import { ETCD_BACKUP, ETCD_CLUSTER } from '../../api/custom-resource-kinds.ts';
import { withCommonMetadata } from '../../resources/object-metadata.ts';
import { type CachedBackup, readBackup } from '../../resources/read/parse-backup-resource.ts';
import { readCluster } from '../../resources/read/parse-cluster-resource.ts';
import { EXIT } from '../../runtime/cli/exit-code.ts';
import { abortOnInterrupt } from '../../runtime/terminal/abort-on-interrupt.ts';
import type { OutputFormat } from '../../runtime/terminal/output-option.ts';
import { printResult } from '../../runtime/terminal/print-result.ts';
import { showProgressIfSlow } from '../../runtime/terminal/slow-progress.ts';
import { timestampOf } from '../../runtime/timestamp.ts';
import type { CommandContext } from '../checked-api.ts';
import { checkedApi, requirePermission } from '../checked-api.ts';
import { findBackups, findClusterByName } from '../inspect/find-clusters.ts';
import { buildManualBackup, chooseBackup } from '../operations/choose-backup.ts';
import { followObject } from '../operations/follow-progress.ts';
import { formatBackupList, type ListedStore, storesOf } from '../output/format-backup-list.ts';
import { bytesText } from '../output/status-table.ts';
import { PluginError } from '../plugin-error.ts';
import { type OutputArguments, runWithKubernetesConnection } from './run-with-kubernetes-connection.ts';

export type BackupArguments = {
  readonly like?: string;
  readonly wait: boolean;
  readonly output: OutputFormat;
};

export function runBackup(name: string, options: BackupArguments, command: Command): Promise<number> {
  return runWithKubernetesConnection(command, async (context) => {
    await findClusterByName(context, name);
    await requirePermission(context, 'create', ETCD_BACKUP);
    const created = await createBackup(context, name, options.like);
    const backup = options.wait
      ? await showProgressIfSlow(`Backing up ${name} as ${created}`, () => waitForBackup(context, created))
      : undefined;
    const result = { name: created, ...backup?.status };
    printResult(options.output, result, backupText(created, backup));
    return backup === undefined || backup.status.phase === 'Completed' ? EXIT.ok : EXIT.failure;
  });
}

async function createBackup(
  context: CommandContext,
  cluster: string,
  like: string | undefined,
): Promise<string> {
  const backups = await findBackups(context);
  const template = chooseBackup(
    backups,
    cluster,
    // A run has the Pod settings of its schedule.
    backups.find(({ name }) => name === like)?.schedule ?? like,
    ', so the backup store is unknown. Name an existing EtcdBackup with --like, or create one (see `kubectl explain etcdbackup.spec`).',
  );
  const object = buildManualBackup(cluster, context.namespace, template, Date.now());
  // A user who may create backups is not always allowed to read the cluster.
  const found = await context.api.read(
    ETCD_CLUSTER,
    { namespace: context.namespace, name: cluster },
    context.signal,
  );
  const common = found.kind === 'done' ? readCluster(found.value).spec.commonMetadata : undefined;
  return (
    await checkedApi(context).create(ETCD_BACKUP, {
      ...object,
      metadata: withCommonMetadata(object.metadata, common),
    })
  ).metadata.name;
}

function waitForBackup(context: CommandContext, name: string): Promise<CachedBackup> {
  const isDone = ({ status: { phase } }: CachedBackup): boolean =>
    phase === 'Completed' || phase === 'Failed';
  return followObject(context, { type: ETCD_BACKUP, name, read: readBackup, isDone });
}

function backupText(name: string, backup: CachedBackup | undefined): string {
  if (backup === undefined) {
    return `Created EtcdBackup ${name}.\n`;
  }
  const { phase, storagePath, backupSize = 0, etcdRevision, conditions = [] } = backup.status;
  return phase === 'Completed'
    ? `Revision ${etcdRevision} is stored in ${storagePath} (${bytesText(backupSize)}), as EtcdBackup ${name}.\n`
    : `EtcdBackup ${name} failed: ${conditions[0]?.message ?? 'no reason was reported'}\n`;
}

export function runBackups(name: string, { output }: OutputArguments, command: Command): Promise<number> {
  const print = (stores: readonly ListedStore[]): number => {
    printResult(output, { stores }, formatBackupList(stores));
    return stores.some(({ histories }) => histories.length > 0) ? EXIT.ok : EXIT.failure;
  };
  // The name of a cluster has neither a slash nor a dot.
  if (/[/.]/.test(name)) {
    return abortOnInterrupt(async (signal) => print([await listStoreDirectly(name, command, signal)]));
  }
  return runWithKubernetesConnection(command, async (context) => {
    const backups = (await findBackups(context)).filter(({ spec }) => spec.clusterName === name);
    const stores = storesOf(backups);
    if (stores.length === 0) {
      const why =
        backups.length === 0
          ? `${name} has no EtcdBackup`
          : `no backup Pod of ${name} has reported the contents of its backup store yet`;
      throw new PluginError(
        'BACKUP_PLACE_UNKNOWN',
        `${why}. To read a backup store directly, specify its URL, or a directory such as ./${name}.`,
      );
    }
    return print(stores);
  });
}

async function listStoreDirectly(url: string, command: Command, signal: AbortSignal): Promise<ListedStore> {
  // The storage libraries are loaded only here, so that they do not slow down other commands.
  const [{ parseStoreUrl }, { openStore }, { readCatalog }, { summarizeStoredBackups }] = await Promise.all([
    import('../../adapters/backup-store/parse-store-url.ts'),
    import('../../adapters/backup-store/open-store.ts'),
    import('../../backup-catalog/list-stored-backups.ts'),
    import('../../backup-catalog/summarize-stored-backups.ts'),
  ]);
  const settings = parseStoreUrl(url, process.env);
  if (settings === undefined) {
    command.error(
      `"${url}" is not a backup store. Specify a directory, or a URL that starts with s3://, gs:// or azure://`,
      { exitCode: EXIT.usage },
    );
  }
  const store = await openStore(settings);
  try {
    const time = timestampOf(Date.now());
    return {
      location: store.place,
      time,
      histories: summarizeStoredBackups((await readCatalog(store, '', signal)).histories),
    };
  } finally {
    await store.close();
  }
}
