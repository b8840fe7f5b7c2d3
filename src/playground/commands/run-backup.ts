/** The implementation of `quorate backup`. */
import type { Command } from 'commander';
import { openStore } from '../../adapters/backup-store/open-store.ts';
import { openBackupApis } from '../../adapters/etcd/etcd3-connect-for-backups.ts';
import { takeBackup } from '../../jobs/backup/take-backup.ts';
import { EXIT } from '../../runtime/cli/exit-code.ts';
import { interruptible } from '../../runtime/terminal/abort-on-interrupt.ts';
import type { OutputFormat } from '../../runtime/terminal/output-option.ts';
import { printResult } from '../../runtime/terminal/print-result.ts';
import { fetchSnapshot } from '../local/control-client.ts';
import { parseBackupLocation } from './backup-location.ts';
import { stateFlagOf, stateFolderOf } from './state-folder.ts';
import { statusReportOf } from './status-report.ts';

export type BackupArguments = {
  readonly continuous?: boolean;
  readonly state?: string;
  readonly output: OutputFormat;
};

/**
 * Takes the backup and returns the exit code.
 * @throws LocalClusterError if no cluster is running; any error from the store or a member
 */
export function runBackup(text: string, options: BackupArguments, command: Command): Promise<number> {
  const location = parseBackupLocation(text, process.env);
  if (location === undefined) {
    command.error(`"${text}" is not a valid backup location; specify a file path or s3://BUCKET/NAME`, {
      exitCode: EXIT.usage,
    });
  }
  return interruptible(async (signal) => {
    const folder = stateFolderOf(options.state, process.env);
    const { name, endpoints } = statusReportOf(await fetchSnapshot(folder, signal));
    const apis = openBackupApis();
    const store = await openStore(location.settings);
    try {
      const isFile = location.settings.kind === 'folder';
      const manifest = await takeBackup(
        {
          ...apis,
          store,
          key: undefined,
          compression: isFile ? 'none' : 'zstd',
          nameOf: () => location.name,
          onMember: () => {},
          onProgress: () => {},
          nowMs: Date.now,
        },
        { name, namespace: null, uid: null, generation: 1, schedule: null, clientUrls: endpoints },
        signal,
      );
      const { stored, etcd } = manifest;
      const restore = `quorate restore ${text}${stateFlagOf(options.state)}`;
      printResult(
        options.output,
        { place: store.place, ...manifest },
        `Backed up revision ${etcd.revision} to ${stored.name} (${stored.bytes} bytes), and verified it by reading it back.\nTo restore it, run: ${restore}\n`,
      );
      return EXIT.ok;
    } finally {
      apis.close();
      await store.close();
    }
  });
}
