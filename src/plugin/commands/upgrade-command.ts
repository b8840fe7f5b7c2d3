import { Command, InvalidArgumentError, Option } from 'commander';
import { parseEtcdVersion } from '../../model/etcd-version.ts';
import { outputOption } from '../../runtime/terminal/output-option.ts';
import type { UpgradeArguments } from './run-upgrade.ts';

const HELP = `
Members are replaced one at a time, followers first and the leader last. etcd is upgraded one minor version at a
time, and cannot be downgraded to an earlier minor version.

Examples:
  kubectl etcd upgrade demo --plan
  kubectl etcd upgrade demo --plan --to 3.6.16`;

export function upgradeCommand(): Command {
  return new Command('upgrade')
    .description('show the steps to upgrade a cluster to another etcd version')
    .argument('<name>', 'name of the EtcdCluster')
    .addOption(new Option('--plan', 'only show the steps; nothing is changed').makeOptionMandatory())
    .addOption(
      new Option('--to <version>', 'target etcd version (default: the newest tested version)').argParser(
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
    throw new InvalidArgumentError('Specify a version such as 3.6.16.');
  }
  return parsed;
}
