import { Command } from 'commander';
import { type OutputFormat, outputOption } from '../../runtime/terminal/output-option.ts';

const HELP = `
Checks the operator, quorum, members, DNS, ports, TLS, users, disks, space, memory, versions, clocks, StorageClass,
NetworkPolicies and backups. Each problem comes with a command to fix or investigate it.

Exit status: 0 no check failed, 1 a check failed or the cluster could not be read, 2 usage error.`;

export function doctorCommand(): Command {
  return new Command('doctor')
    .description('run health checks on a cluster and its environment')
    .argument('<name>', 'name of the EtcdCluster')
    .addOption(outputOption())
    .addHelpText('after', HELP)
    .action(async (name: string, options: { readonly output: OutputFormat }, command: Command) => {
      const { runDoctor } = await import('./run-doctor.ts');
      process.exitCode = await runDoctor(name, options, command);
    });
}
