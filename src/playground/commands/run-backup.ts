/** What `quorate backup` does once its command line is read. */
import type { Command } from 'commander';
import { openBackupApis } from '../../adapters/etcd/etcd3-backup-apis.ts';
import { openStore } from '../../adapters/storage/open-store.ts';
import { takeBackup } from '../../jobs/backup/take-backup.ts';
import { EXIT } from '../../runtime/cli/exit-code.ts';
import { interruptible } from '../../runtime/terminal/interruptible.ts';
import type { OutputFormat } from '../../runtime/terminal/output-option.ts';
import { printResult } from '../../runtime/terminal/print-result.ts';
import { fetchSnapshot } from '../local/control-client.ts';
import { backupPlaceOf } from './backup-place.ts';
import { stateFlagOf, stateFolderOf } from './state-folder.ts';
import { statusReportOf } from './status-report.ts';

export type BackupArguments = {
  readonly continuous?: boolean;
  readonly state?: string;
  readonly output: OutputFormat;
};

/** Gives the exit code. @throws LocalClusterError where no cluster runs; what a store or a member refuses with */
export function runBackup(text: string, options: BackupArguments, command: Command): Promise<number> {
  const place = backupPlaceOf(text, process.env);
  if (place === undefined) {
    command.error(`"${text}" names no backup; give a file, or s3://BUCKET/NAME`, { exitCode: EXIT.usage });
  }
  return interruptible(async (signal) => {
    const folder = stateFolderOf(options.state, process.env);
    const { name, endpoints } = statusReportOf(await fetchSnapshot(folder, signal));
    const apis = openBackupApis();
    const store = await openStore(place.settings);
    try {
      const isFile = place.settings.kind === 'folder';
      const manifest = await takeBackup(
        {
          ...apis,
          store,
          key: undefined,
          compression: isFile ? 'none' : 'zstd',
          nameOf: () => place.name,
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
        `Revision ${etcd.revision} is stored as ${stored.name} (${stored.bytes} bytes) and came back whole.\nBring it back with: ${restore}\n`,
      );
      return EXIT.ok;
    } finally {
      apis.close();
      await store.close();
    }
  });
}
