import { Command } from 'commander';
import { outputOption } from '../../runtime/terminal/output-option.ts';
import type { BackupArguments } from './run-backup.ts';

const HELP = `
The backup uses the store of the cluster's backup schedule, or else the store of its latest backup.

Exit status: 0 the backup was stored and verified, 1 the backup failed, 2 usage error.`;

export function backupCommand(): Command {
  return new Command('backup')
    .description('back up a cluster now')
    .argument('<name>', 'name of the EtcdCluster')
    .option('--like <backup>', 'EtcdBackup whose store and settings to use')
    .option('--no-wait', 'do not wait for the backup to finish')
    .addOption(outputOption())
    .addHelpText('after', HELP)
    .action(async (name: string, options: BackupArguments, command: Command) => {
      const { runBackup } = await import('./run-backup.ts');
      process.exitCode = await runBackup(name, options, command);
    });
}
