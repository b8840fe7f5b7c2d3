import { Command } from 'commander';
import { outputOption } from '../../runtime/terminal/output-option.ts';
import type { BackupArguments } from './run-backup.ts';

const HELP = `
The backup is written to the same location as the cluster's scheduled backups. If the cluster has no
backup schedule, the location of its latest backup is used.

Exit status: 0 the backup was stored and verified, 1 the backup failed, 2 usage error.`;

export function backupCommand(): Command {
  return new Command('backup')
    .description('back up a cluster now')
    .argument('<name>', 'name of the EtcdCluster')
    .option('--like <backup>', 'EtcdBackup whose backup location and settings to use')
    .option('--no-wait', 'do not wait for the backup to finish')
    .addOption(outputOption())
    .addHelpText('after', HELP)
    .action(async (name: string, options: BackupArguments, command: Command) => {
      const { runBackup } = await import('./run-backup.ts');
      process.exitCode = await runBackup(name, options, command);
    });
}
