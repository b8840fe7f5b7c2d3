import { Command } from 'commander';
import { outputOption } from '../../runtime/terminal/output-option.ts';
import type { StatusArguments } from './run-status.ts';

const HELP = `
Examples:
  kubectl etcd status
  kubectl etcd status demo --watch
  kubectl etcd status -o json | jq '.clusters[] | select(.ready < .size) | .name'

Exit status: 0 the status was printed, 1 the status could not be read, 2 usage error.`;

export function statusCommand(): Command {
  return new Command('status')
    .description('list the clusters in a namespace, or show one cluster and its members')
    .argument('[name]', 'name of an EtcdCluster, or of the StatefulSet of an etcd chart release')
    .option('-A, --all-namespaces', 'list the clusters in all namespaces', false)
    .option('-w, --watch', 'keep updating the output until Ctrl-C', false)
    .addOption(outputOption())
    .addHelpText('after', HELP)
    .action(async (name: string | undefined, options: StatusArguments, command: Command) => {
      const { runStatus } = await import('./run-status.ts');
      process.exitCode = await runStatus(name, options, command);
    });
}
