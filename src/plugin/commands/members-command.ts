import { Command } from 'commander';
import { type OutputFormat, outputOption } from '../../runtime/terminal/output-option.ts';

export function membersCommand(): Command {
  return new Command('members')
    .description('list the members of a cluster with their role, version, database size, lag and node')
    .argument('<name>', 'name of the EtcdCluster')
    .addOption(outputOption())
    .action(async (name: string, options: { readonly output: OutputFormat }, command: Command) => {
      const { runMembers } = await import('./run-members.ts');
      process.exitCode = await runMembers(name, options, command);
    });
}
