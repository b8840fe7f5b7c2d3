import { Command, Option } from 'commander';
import { outputOption } from '../../runtime/terminal/output-option.ts';
import type { StatusArguments } from './run-status.ts';
import { stateOption } from './state-folder.ts';

const HELP = `
Examples:
  quorate status
  quorate status --watch
  quorate status --json | jq '.members[] | {name, role, pids}'

Exit status: 0 if the cluster's supervisor responded, 1 if no supervisor is running, 2 for a usage error.`;

/** Defines `quorate status`, which shows the members of a local cluster. */
export function statusCommand(): Command {
  return new Command('status')
    .description("show the members of the local cluster and each agent's latest decision")
    .option('-w, --watch', 'refresh every second until you press Ctrl-C', false)
    .addOption(new Option('--json', 'shorthand for --output json').default(false).conflicts('watch'))
    .addOption(stateOption())
    .addOption(outputOption())
    .addHelpText('after', HELP)
    .action(async (options: StatusArguments) => {
      const { runStatus } = await import('./run-status.ts');
      process.exitCode = await runStatus(options);
    });
}
