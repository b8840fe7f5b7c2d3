import { Command } from 'commander';

const HELP = `
Endpoints and certificates are already set. Without arguments it takes a command a line, until Ctrl-D.

Examples:
  kubectl etcd shell demo
  kubectl etcd shell demo -- get /registry --prefix --keys-only
  kubectl etcd shell demo -- endpoint status -w table

Exit status: that of etcdctl.`;

export function shellCommand(): Command {
  return new Command('shell')
    .description('type commands of etcdctl against a cluster')
    .argument('<name>', 'an EtcdCluster')
    .argument('[command...]', 'a command of etcdctl, behind --')
    .addHelpText('after', HELP)
    .action(async (name: string, words: readonly string[], _options: object, command: Command) => {
      const { runShell } = await import('./run-shell.ts');
      process.exitCode = await runShell(name, words, command);
    });
}
