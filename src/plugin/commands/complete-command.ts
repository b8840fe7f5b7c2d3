import { Command } from 'commander';

const HELP = `
kubectl completes \`kubectl etcd\` by itself where kubectl_complete-etcd is on the PATH. For kubectl-etcd:

  bash   source <(kubectl-etcd complete bash)
  zsh    source <(kubectl-etcd complete zsh)
  fish   kubectl-etcd complete fish | source`;

export function completeCommand(): Command {
  return new Command('complete')
    .description('print what a shell needs to complete commands and names of clusters')
    .argument('[shell...]', 'bash, zsh or fish')
    .addHelpText('after', HELP)
    .action(async (words: readonly string[]) => {
      const { runComplete } = await import('./run-complete.ts');
      process.exitCode = await runComplete(words);
    });
}
