import { Command } from 'commander';
import { SIZE_MAX, wholeNumber } from '../../runtime/cli/option-values.ts';
import { outputOption } from '../../runtime/terminal/output-option.ts';
import type { ScaleArguments } from './run-scale.ts';
import { stateOption } from './state-folder.ts';

const HELP = `
Scaling to 0 hibernates the cluster: all members stop, but they remain in the member list and keep their data.

Examples:
  quorate scale 5
  quorate scale 0 --no-wait

Exit status: 0 if all desired members are serving, 1 if they are not, 2 for a usage error.`;

/** Defines `quorate scale`, which changes the size of a local cluster. */
export function scaleCommand(): Command {
  return new Command('scale')
    .description('change the number of members of the local cluster')
    .argument('<n>', `number of members, from 0 to ${SIZE_MAX}`, wholeNumber(0, SIZE_MAX))
    .option('--no-wait', 'return immediately instead of waiting until all members are serving')
    .addOption(stateOption())
    .addOption(outputOption())
    .addHelpText('after', HELP)
    .action(async (replicas: number, options: ScaleArguments) => {
      const { runScale } = await import('./run-scale.ts');
      process.exitCode = await runScale(replicas, options);
    });
}
