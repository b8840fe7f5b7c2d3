import { Command, Option } from 'commander';
import type { RecoverArguments } from './run-recover.ts';

const HELP = `
Use this command only if quorum is permanently lost. If you can bring back the missing nodes and volumes, do that
instead; no data is lost then. The command shows the surviving members and which data would be lost, asks for
confirmation, and has the operator form a new cluster from a surviving member or a backup.

Exit status: 0 the new cluster is available, 1 the recovery failed or was not needed, 2 usage error.`;

export function recoverCommand(): Command {
  return new Command('recover')
    .description('recover from permanent quorum loss, using a surviving member or a backup')
    .argument('<name>', 'name of the EtcdCluster')
    .addOption(
      new Option(
        '--survivor <member>',
        'member whose data to use (default: the member with the newest raft log)',
      ),
    )
    .addOption(
      new Option(
        '--from-backup [backup]',
        "recover from this EtcdBackup (default: the cluster's backup schedule)",
      ).conflicts('survivor'),
    )
    .addOption(
      new Option('--history <id>', 'backup history to restore, if several match; implies --from-backup')
        .implies({ fromBackup: true })
        .conflicts('survivor'),
    )
    .option('--yes', 'do not ask for confirmation', false)
    .option('--no-wait', 'do not wait until the cluster is available')
    .addHelpText('after', HELP)
    .action(async (name: string, options: RecoverArguments, command: Command) => {
      const { runRecover } = await import('./run-recover.ts');
      process.exitCode = await runRecover(name, options, command);
    });
}
