import { Command } from 'commander';
import { outputOption } from '../../runtime/terminal/output-option.ts';
import type { BackupArguments } from './run-backup.ts';

const HELP = `
It is stored where the schedule of the cluster, or else its last backup, has stored its own.

Exit status: 0 it is stored and was read back, 1 it is not, 2 wrong usage.`;

export function backupCommand(): Command {
  return new Command('backup')
    .description('back a cluster up now')
    .argument('<name>', 'an EtcdCluster')
    .option('--like <backup>', 'the EtcdBackup that says where and how')
    .option('--no-wait', 'do not wait until it is stored')
    .addOption(outputOption())
    .addHelpText('after', HELP)
    .action(async (name: string, options: BackupArguments, command: Command) => {
      const { runBackup } = await import('./run-backup.ts');
      process.exitCode = await runBackup(name, options, command);
    });
}
