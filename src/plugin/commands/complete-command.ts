import { Command } from 'commander';
import { lazily } from './define-command.ts';

const COMPLETE_HELP = `
kubectl completes \`kubectl etcd\` automatically if kubectl_complete-etcd is on the PATH.
To enable completion for kubectl-etcd itself, run:

  bash   source <(kubectl-etcd complete bash)
  zsh    source <(kubectl-etcd complete zsh)
  fish   kubectl-etcd complete fish | source`;

export function completeCommand(): Command {
  return new Command('complete')
    .description('print a shell completion script for commands and cluster names')
    .argument('[shell...]', 'bash, zsh or fish')
    .addHelpText('after', COMPLETE_HELP)
    .action(lazily(async () => (await import('./run-complete.ts')).runComplete));
}
