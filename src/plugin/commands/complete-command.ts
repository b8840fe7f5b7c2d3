import { Command } from 'commander';

const HELP = `
kubectl completes \`kubectl etcd\` automatically if kubectl_complete-etcd is on the PATH.
To enable completion for kubectl-etcd itself, run:

  bash   source <(kubectl-etcd complete bash)
  zsh    source <(kubectl-etcd complete zsh)
  fish   kubectl-etcd complete fish | source`;

export function completeCommand(): Command {
  return new Command('complete')
    .description('print a shell completion script for commands and cluster names')
    .argument('[shell...]', 'bash, zsh or fish')
    .addHelpText('after', HELP)
    .action(async (words: readonly string[]) => {
      const { runComplete } = await import('./run-complete.ts');
      process.exitCode = await runComplete(words);
    });
}
