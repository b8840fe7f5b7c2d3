/** Implements `kubectl etcd backup`. */

import type { Command } from 'commander';
import { ETCD_BACKUP } from '../../api/custom-resource-kinds.ts';
import { type CachedBackup, readBackup } from '../../resources/read/parse-backup-resource.ts';
import { EXIT } from '../../runtime/cli/exit-code.ts';
import type { OutputFormat } from '../../runtime/terminal/output-option.ts';
import { printResult } from '../../runtime/terminal/print-result.ts';
import { showProgressIfSlow } from '../../runtime/terminal/slow-progress.ts';
import { checkedApi } from '../checked-api.ts';
import type { Access } from '../connect-to-kubernetes.ts';
import { findBackups } from '../inspect/find-backups.ts';
import { findClusterByName } from '../inspect/find-clusters.ts';
import { buildManualBackup, chooseBackup } from '../operations/plan-manual-backup.ts';
import { followObject } from '../operations/poll-object-until-done.ts';
import { bytesText } from '../output/status-table.ts';
import { requirePermission } from '../require-permission.ts';
import { withAccess } from './run-with-kubernetes-connection.ts';

export type BackupArguments = {
  readonly like?: string;
  readonly wait: boolean;
  readonly output: OutputFormat;
};

export function runBackup(name: string, options: BackupArguments, command: Command): Promise<number> {
  return withAccess(command, async (access, signal) => {
    await findClusterByName(access, name, signal);
    await requirePermission(access, 'create', ETCD_BACKUP, signal);
    const created = await createBackup(access, name, options.like, signal);
    const backup = options.wait
      ? await showProgressIfSlow(`Backing up ${name} as ${created}`, () =>
          waitForBackup(access, created, signal),
        )
      : undefined;
    const result = { name: created, ...backup?.status };
    printResult(options.output, result, textOf(created, backup));
    return backup === undefined || backup.status.phase === 'Completed' ? EXIT.ok : EXIT.failure;
  });
}

async function createBackup(
  access: Access,
  cluster: string,
  like: string | undefined,
  signal: AbortSignal,
): Promise<string> {
  const template = chooseBackup(
    await findBackups(access, signal),
    cluster,
    like,
    ', so the backup store is unknown. Name an existing EtcdBackup with --like, or create one (see `kubectl explain etcdbackup.spec`).',
  );
  const object = buildManualBackup(cluster, access.namespace, template, Date.now());
  return (await checkedApi(access, signal).create(ETCD_BACKUP, { ...object })).metadata.name;
}

function waitForBackup(access: Access, name: string, signal: AbortSignal): Promise<CachedBackup> {
  const isDone = ({ status: { phase } }: CachedBackup): boolean =>
    phase === 'Completed' || phase === 'Failed';
  return followObject(access, { type: ETCD_BACKUP, name, read: readBackup, isDone }, signal);
}

function textOf(name: string, backup: CachedBackup | undefined): string {
  if (backup === undefined) {
    return `Created EtcdBackup ${name}.\n`;
  }
  const { phase, storagePath, backupSize = 0, etcdRevision, conditions = [] } = backup.status;
  return phase === 'Completed'
    ? `Revision ${etcdRevision} is stored in ${storagePath} (${bytesText(backupSize)}), as EtcdBackup ${name}.\n`
    : `EtcdBackup ${name} failed: ${conditions[0]?.message ?? 'no reason was reported'}\n`;
}
