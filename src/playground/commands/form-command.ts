import { Command } from 'commander';
import { outputOption } from '../../runtime/terminal/output-option.ts';
import type { FormArguments } from './run-form.ts';
import { stateOption } from './state-folder.ts';

const HELP = `
A new cluster forms only after every member has reported that its volume is empty. If a member's agent is not
running, the other members wait for it. Use this command to stop waiting for that member, but only if you do not
need any data that may be on its volume. Any such data is moved to quarantine/ on the volume, and is not deleted.

Examples:
  quorate form --without 2
  quorate form --without demo-0 demo-2

Exit status: 0 if the request was recorded, 1 if it failed, 2 for a usage error.`;

/** Defines `quorate form`, which lets a local cluster form without waiting for some of its members. */
export function formCommand(): Command {
  return new Command('form')
    .description('form (bootstrap) the local cluster without waiting for members that cannot start')
    .requiredOption('--without <member...>', 'ordinals or names of the members not to wait for')
    .addOption(stateOption())
    .addOption(outputOption())
    .addHelpText('after', HELP)
    .action(async (options: FormArguments, command: Command) => {
      const { runForm } = await import('./run-form.ts');
      process.exitCode = await runForm(options, command);
    });
}
