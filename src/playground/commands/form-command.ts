import { Command } from 'commander';
import { outputOption } from '../../runtime/terminal/output-option.ts';
import type { FormArguments } from './run-form.ts';
import { stateOption } from './state-folder.ts';

const HELP = `
A new cluster is formed once each member has said that its volume is empty. Where one cannot, because its agent does
not run, the others wait. Name it if nothing is needed that its volume may hold: the others form the cluster without
its word, and whatever is there is set aside in quarantine/ on that volume, and kept.

Examples:
  quorate form --without 2
  quorate form --without demo-0 demo-2

Exit status: 0 it is noted, 1 it is not, 2 wrong usage.`;

/** `quorate form`: whose word a local cluster is formed without. */
export function formCommand(): Command {
  return new Command('form')
    .description('form the local cluster without the word of members that cannot start')
    .requiredOption('--without <who...>', 'ordinals or names')
    .addOption(stateOption())
    .addOption(outputOption())
    .addHelpText('after', HELP)
    .action(async (options: FormArguments, command: Command) => {
      const { runForm } = await import('./run-form.ts');
      process.exitCode = await runForm(options, command);
    });
}
