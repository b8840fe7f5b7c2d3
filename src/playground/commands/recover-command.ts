import { Command } from 'commander';
import { outputOption } from '../../runtime/terminal/output-option.ts';
import type { RecoverArguments } from './run-recover.ts';
import { stateOption } from './state-folder.ts';

const HELP = `
Use this command if a majority of the members have permanently lost their disks. It creates a new cluster from
the surviving member with the newest raft log, and the other members join as new members. The new cluster has a
new cluster ID, and a revision far higher than any that clients have seen.

All data of that member is preserved, but writes that reached only the lost members are lost. The old data is
moved to quarantine/ on each volume.

The command fails if a quorum of the members still has its data. In that case, \`quorate up\` brings the cluster
back without data loss.

Examples:
  quorate wipe 0 & quorate wipe 1; wait
  quorate recover

Exit status: 0 if all members are serving, 1 if they are not, 2 for a usage error.`;

/** Defines `quorate recover`, which recovers a local cluster from quorum loss. */
export function recoverCommand(): Command {
  return new Command('recover')
    .description('recover the local cluster from permanent quorum loss, using a surviving member')
    .addOption(stateOption())
    .addOption(outputOption())
    .addHelpText('after', HELP)
    .action(async (options: RecoverArguments, command: Command) => {
      const { runRecover } = await import('./run-recover.ts');
      process.exitCode = await runRecover(options, command);
    });
}
