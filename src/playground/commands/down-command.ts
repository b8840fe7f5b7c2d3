import { Command } from 'commander';
import { outputOption } from '../../runtime/terminal/output-option.ts';
import type { DownArguments } from './run-down.ts';
import { stateOption } from './state-folder.ts';

const HELP = `
The data is kept unless you use --purge, so \`quorate up\` restarts the same cluster.

Examples:
  quorate down
  quorate down --purge

Exit status: 0 if the cluster was stopped, 1 if it was not running or could not be stopped, 2 for a usage error.`;

/** Defines `quorate down`, which stops a local cluster and optionally deletes it. */
export function downCommand(): Command {
  return new Command('down')
    .description('stop the local cluster and keep its data')
    .option('--purge', 'also delete the data', false)
    .addOption(stateOption())
    .addOption(outputOption())
    .addHelpText('after', HELP)
    .action(async (options: DownArguments) => {
      const { runDown } = await import('./run-down.ts');
      process.exitCode = await runDown(options);
    });
}
