import { Command, Option } from 'commander';
import type { RecoverArguments } from './run-recover.ts';

const HELP = `
For a cluster whose quorum is gone for good. Bring nodes and volumes back if you can: that loses nothing. This shows who is
left and what would be lost, asks, and has the operator make a new cluster of what is left.

Exit status: 0 the new cluster serves, 1 it does not, or nothing was to be done, 2 wrong usage.`;

export function recoverCommand(): Command {
  return new Command('recover')
    .description('make a new cluster of what is left after the quorum was lost')
    .argument('<name>', 'an EtcdCluster')
    .addOption(
      new Option('--survivor <member>', 'whose data counts; the one with the newest log unless given'),
    )
    .addOption(
      new Option(
        '--from-backup [backup]',
        'go on with a backup; that of the schedule unless named',
      ).conflicts('survivor'),
    )
    .addOption(
      new Option('--history <id>', 'the history to restore, if several fit; implies --from-backup')
        .implies({ fromBackup: true })
        .conflicts('survivor'),
    )
    .option('--yes', 'do not ask', false)
    .option('--no-wait', 'do not wait until it serves')
    .addHelpText('after', HELP)
    .action(async (name: string, options: RecoverArguments, command: Command) => {
      const { runRecover } = await import('./run-recover.ts');
      process.exitCode = await runRecover(name, options, command);
    });
}
