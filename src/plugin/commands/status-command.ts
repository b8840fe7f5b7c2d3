import { Command } from 'commander';
import { outputOption } from '../../runtime/terminal/output-option.ts';
import type { StatusArguments } from './run-status.ts';

const HELP = `
Examples:
  kubectl etcd status
  kubectl etcd status demo --watch
  kubectl etcd status -o json | jq '.clusters[] | select(.ready < .size) | .name'

Exit status: 0 it was told, 1 it could not be, 2 wrong usage.`;

export function statusCommand(): Command {
  return new Command('status')
    .description('show every cluster of the namespace, or one with its members')
    .argument('[name]', 'an EtcdCluster')
    .option('-A, --all-namespaces', 'the clusters of all namespaces', false)
    .option('-w, --watch', 'show it again when it changes, until Ctrl-C', false)
    .addOption(outputOption())
    .addHelpText('after', HELP)
    .action(async (name: string | undefined, options: StatusArguments, command: Command) => {
      const { runStatus } = await import('./run-status.ts');
      process.exitCode = await runStatus(name, options, command);
    });
}
