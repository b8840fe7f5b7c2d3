import { Command } from 'commander';
import { type OutputFormat, outputOption } from '../../runtime/terminal/output-option.ts';

const HELP = `
A member that is defragmented answers nobody for a while, so it is one at a time while all others serve, and the leader last,
once it has handed over. To have it done regularly, and without clients that wait, set spec.maintenance.defrag.schedule.`;

export function defragCommand(): Command {
  return new Command('defrag')
    .description('give back the space that compaction has freed, one member after another')
    .argument('<name>', 'an EtcdCluster')
    .addOption(outputOption())
    .addHelpText('after', HELP)
    .action(async (name: string, options: { readonly output: OutputFormat }, command: Command) => {
      const { runDefrag } = await import('./run-defrag.ts');
      process.exitCode = await runDefrag(name, options, command);
    });
}
