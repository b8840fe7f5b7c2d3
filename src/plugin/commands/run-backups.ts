/** Implements `kubectl etcd backups`. */

import type { Command } from 'commander';
import { EXIT } from '../../runtime/cli/exit-code.ts';
import { interruptible } from '../../runtime/terminal/abort-on-interrupt.ts';
import type { OutputFormat } from '../../runtime/terminal/output-option.ts';
import { printResult } from '../../runtime/terminal/print-result.ts';
import { timestampOf } from '../../runtime/timestamp.ts';
import { findBackups } from '../inspect/find-backups.ts';
import type { ListedStore } from '../output/format-backup-list.ts';
import { catalogText, storesOf } from '../output/format-backup-list.ts';
import { CtlError } from '../plugin-error.ts';
import { withAccess } from './run-with-kubernetes-connection.ts';

export function runBackups(name: string, output: OutputFormat, command: Command): Promise<number> {
  const print = (stores: readonly ListedStore[]): number => {
    printResult(output, { stores }, catalogText(stores));
    return stores.some(({ histories }) => histories.length > 0) ? EXIT.ok : EXIT.failure;
  };
  // The name of a cluster has neither a slash nor a dot.
  if (/[/.]/.test(name)) {
    return interruptible(async (signal) => print([await listStoreDirectly(name, command, signal)]));
  }
  return withAccess(command, async (access, signal) => {
    const backups = (await findBackups(access, signal)).filter(({ spec }) => spec.clusterName === name);
    const stores = storesOf(backups);
    if (stores.length === 0) {
      const why =
        backups.length === 0
          ? `${name} has no EtcdBackup`
          : `no backup Pod of ${name} has reported the contents of its backup store yet`;
      throw new CtlError(
        'BACKUP_PLACE_UNKNOWN',
        `${why}. To read a backup store directly, specify its URL, or a directory such as ./${name}.`,
      );
    }
    return print(stores);
  });
}

async function listStoreDirectly(url: string, command: Command, signal: AbortSignal): Promise<ListedStore> {
  // The storage libraries are loaded only here, so that they do not slow down other commands.
  const [{ parseStoreUrl }, { openStore }, { readCatalog }, { summaryOf }] = await Promise.all([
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
      histories: summaryOf((await readCatalog(store, '', signal)).histories),
    };
  } finally {
    await store.close();
  }
}
