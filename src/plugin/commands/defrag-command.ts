import { Command } from 'commander';
import { type OutputFormat, outputOption } from '../../runtime/terminal/output-option.ts';

const HELP = `
A member does not respond while it is being defragmented. Members are therefore defragmented one at a time, and only
while all other members are serving. The leader goes last, after it has transferred leadership. To defragment
regularly without making clients wait, set spec.maintenance.defrag.schedule.`;

export function defragCommand(): Command {
  return new Command('defrag')
    .description('defragment the members one at a time to reclaim the space that compaction freed')
    .argument('<name>', 'name of the EtcdCluster')
    .addOption(outputOption())
    .addHelpText('after', HELP)
    .action(async (name: string, options: { readonly output: OutputFormat }, command: Command) => {
      const { runDefrag } = await import('./run-defrag.ts');
      process.exitCode = await runDefrag(name, options, command);
    });
}
