import { Command } from 'commander';
import { outputOption } from '../../runtime/terminal/output-option.ts';
import type { WipeArguments } from './run-wipe-member.ts';
import { stateOption } from './state-folder.ts';

const HELP = `
Deletes the member's Pod and empties its volume. Select the member by its role (leader or follower), its ordinal,
or its name, such as demo-2.

If a majority of the members lose their volumes, the cluster loses quorum and does not recover automatically. You
must then run \`quorate recover\` or \`quorate restore\`.

Examples:
  quorate wipe follower
  quorate wipe 2 --output json

Exit status: 0 if the volume was erased, 1 if it was not, 2 for a usage error.`;

/** Defines `quorate wipe`, which simulates the loss of a disk. */
export function wipeCommand(): Command {
  return new Command('wipe')
    .description("erase a member's volume in the local cluster to simulate a lost disk")
    .argument('<member>', 'leader, follower, an ordinal, or a member name')
    .addOption(stateOption())
    .addOption(outputOption())
    .addHelpText('after', HELP)
    .action(async (member: string, options: WipeArguments, command: Command) => {
      const { runWipe } = await import('./run-wipe-member.ts');
      process.exitCode = await runWipe(member, options, command);
    });
}
