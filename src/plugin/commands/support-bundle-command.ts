import { Command } from 'commander';
import type { SupportBundleArguments } from './run-support-bundle.ts';

const HELP = `
The bundle contains the status, the output of why and doctor, the timeline, and the specs. No Secrets are read.
Environment variable values, annotations, arguments, and etcd keys and values are omitted. Even so, review the file
before you share it.`;

export function supportBundleCommand(): Command {
  return new Command('support-bundle')
    .description('write diagnostic information about a cluster to a file that you can share')
    .argument('<name>', 'name of the EtcdCluster')
    .option('-f, --file <file>', 'output file, or - for stdout (default: NAME-support-TIME.yaml)')
    .addHelpText('after', HELP)
    .action(async (name: string, options: SupportBundleArguments, command: Command) => {
      const { runSupportBundle } = await import('./run-support-bundle.ts');
      process.exitCode = await runSupportBundle(name, options, command);
    });
}
