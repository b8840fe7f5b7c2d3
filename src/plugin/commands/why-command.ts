import { Command } from 'commander';
import { type OutputFormat, outputOption } from '../../runtime/terminal/output-option.ts';

const HELP = `
The first line names the cause, and what to type against it. Below it stands what happened, by agents, operator, kubelets and
controllers, in one order, in UTC.

Exit status: 0 nothing is wrong, 1 something is, or it could not be told, 2 wrong usage.`;

export function whyCommand(): Command {
  return new Command('why')
    .description('say why a cluster, or one member, is as it is, and what to do')
    .argument('<name>', 'an EtcdCluster')
    .argument('[member]', 'one of its members, such as demo-2 or 2')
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
