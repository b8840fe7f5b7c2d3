import { Command } from 'commander';
import { outputOption } from '../../runtime/terminal/output-option.ts';
import type { RecoverArguments } from './run-recover.ts';
import { stateOption } from './state-folder.ts';

const HELP = `
For a cluster that has lost a majority of its disks for good. Of the members that are left, the one with the newest log becomes
a new cluster, which the others join as new: another cluster ID, and a revision far above any that clients have seen. Nothing
that this member had is lost; a write that only the lost ones had is gone. All old data is set aside on its volumes, in
quarantine/. As long as a quorum has its data this refuses: \`quorate up\` brings that back whole.

Examples:
  quorate wipe 0 & quorate wipe 1; wait
  quorate recover

Exit status: 0 all members serve, 1 they do not, 2 wrong usage.`;

/** `quorate recover`: the way out of a lost quorum. */
export function recoverCommand(): Command {
  return new Command('recover')
    .description('make a new cluster of what is left of the local one after its quorum was lost')
    .addOption(stateOption())
    .addOption(outputOption())
    .addHelpText('after', HELP)
    .action(async (options: RecoverArguments, command: Command) => {
      const { runRecover } = await import('./run-recover.ts');
      process.exitCode = await runRecover(options, command);
    });
}
