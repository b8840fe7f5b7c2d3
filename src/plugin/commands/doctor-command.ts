import { Command } from 'commander';
import { type OutputFormat, outputOption } from '../../runtime/terminal/output-option.ts';

const HELP = `
Looks at the operator, quorum, members, DNS, ports, TLS, users, disks, space, memory, versions, clocks, StorageClass,
policies and backups. Each finding has the command that mends it.

Exit status: 0 nothing is bad, 1 something is, or it could not be told, 2 wrong usage.`;

export function doctorCommand(): Command {
  return new Command('doctor')
    .description('examine a cluster and what it stands on')
    .argument('<name>', 'an EtcdCluster')
    .addOption(outputOption())
    .addHelpText('after', HELP)
    .action(async (name: string, options: { readonly output: OutputFormat }, command: Command) => {
      const { runDoctor } = await import('./run-doctor.ts');
      process.exitCode = await runDoctor(name, options, command);
    });
}
