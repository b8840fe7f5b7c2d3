import { Command } from 'commander';

const HELP = `
The endpoints and certificates are set automatically. Without a command, reads one command per line until Ctrl-D.

Examples:
  kubectl etcd shell demo
  kubectl etcd shell demo -- get /registry --prefix --keys-only
  kubectl etcd shell demo -- endpoint status -w table

Exit status: the exit status of etcdctl.`;

export function shellCommand(): Command {
  return new Command('shell')
    .description('run etcdctl commands against a cluster')
    .argument('<name>', 'name of the EtcdCluster')
    .argument('[command...]', 'etcdctl command, after --')
    .addHelpText('after', HELP)
    .action(async (name: string, words: readonly string[], _options: object, command: Command) => {
      const { runShell } = await import('./run-shell.ts');
      process.exitCode = await runShell(name, words, command);
    });
}
