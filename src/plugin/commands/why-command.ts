import { Command } from 'commander';
import { type OutputFormat, outputOption } from '../../runtime/terminal/output-option.ts';

const HELP = `
The first line names the cause and the next command to run. Members with the same problem are grouped. A timeline
follows, in UTC, with entries from the agents, the operator, kubelets and controllers. (xN) marks a repeated entry.

Exit status: 0 no problem was found, 1 a problem was found or the cluster could not be read, 2 usage error.`;

export function whyCommand(): Command {
  return new Command('why')
    .description('explain what is wrong with a cluster or a member, and what to do next')
    .argument('<name>', 'name of the EtcdCluster, or of the StatefulSet of an etcd chart release')
    .argument('[member]', 'member to explain, such as demo-2 or 2')
    .addOption(outputOption())
    .addHelpText('after', HELP)
    .action(
      async (
        name: string,
        member: string | undefined,
        options: { readonly output: OutputFormat },
        command: Command,
      ) => {
        const { runWhy } = await import('./run-why.ts');
        process.exitCode = await runWhy({ name, member, ...options }, command);
      },
    );
}
