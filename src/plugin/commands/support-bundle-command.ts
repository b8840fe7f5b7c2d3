import { Command } from 'commander';
import type { SupportBundleArguments } from './run-support-bundle.ts';

const HELP = `
It has status, causes, findings, what happened, and the specs. No Secret is read; variables of the environment, annotations,
arguments, keys and their values are left out. Look through it all the same before you pass it on.`;

export function supportBundleCommand(): Command {
  return new Command('support-bundle')
    .description('write all that is known of a cluster into a file that can be passed on')
    .argument('<name>', 'an EtcdCluster')
    .option('-f, --file <file>', 'where to; - for stdout, and NAME-support-TIME.yaml unless given')
    .addHelpText('after', HELP)
    .action(async (name: string, options: SupportBundleArguments, command: Command) => {
      const { runSupportBundle } = await import('./run-support-bundle.ts');
      process.exitCode = await runSupportBundle(name, options, command);
    });
}
