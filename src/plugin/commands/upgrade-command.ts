import { Command, InvalidArgumentError, Option } from 'commander';
import { parseEtcdVersion } from '../../model/etcd-version.ts';
import { outputOption } from '../../runtime/terminal/output-option.ts';
import type { UpgradeArguments } from './run-upgrade.ts';

const HELP = `
Members are replaced one at a time, followers first and the leader last. etcd goes up one minor at a time, and never back.

Examples:
  kubectl etcd upgrade demo --plan
  kubectl etcd upgrade demo --plan --to 3.6.16`;

export function upgradeCommand(): Command {
  return new Command('upgrade')
    .description('say by which steps a cluster gets to another version of etcd')
    .argument('<name>', 'an EtcdCluster')
    .addOption(new Option('--plan', 'only say it; nothing is changed').makeOptionMandatory())
    .addOption(
      new Option('--to <version>', 'version of etcd; the newest that is tested unless given').argParser(
        version,
      ),
    )
    .addOption(outputOption())
    .addHelpText('after', HELP)
    .action(async (name: string, options: UpgradeArguments, command: Command) => {
      const { runUpgrade } = await import('./run-upgrade.ts');
      process.exitCode = await runUpgrade(name, options, command);
    });
}

function version(text: string): UpgradeArguments['to'] {
  const parsed = parseEtcdVersion(text);
  if (parsed === undefined) {
    throw new InvalidArgumentError('Give a version such as 3.6.16.');
  }
  return parsed;
}
