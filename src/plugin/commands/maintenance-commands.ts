/** Defines the commands for the routine maintenance of a running cluster. */

import { type Command, InvalidArgumentError } from 'commander';
import { type EtcdVersion, parseEtcdVersion } from '../../model/etcd-version.ts';
import { outputOption } from '../../runtime/terminal/output-option.ts';
import { clusterCommand, lazily } from './define-command.ts';

const SHELL_HELP = `
The endpoints and certificates are set automatically. Without a command, reads one command per line until Ctrl-D.

Examples:
  kubectl etcd shell demo
  kubectl etcd shell demo -- get /registry --prefix --keys-only
  kubectl etcd shell demo -- endpoint status -w table

Exit status: the exit status of etcdctl.`;

export function shellCommand(): Command {
  return clusterCommand('shell', 'run etcdctl commands against a cluster')
    .argument('[command...]', 'etcdctl command, after --')
    .addHelpText('after', SHELL_HELP)
    .action(lazily(async () => (await import('./run-etcdctl.ts')).runShell));
}

export function moveLeaderCommand(): Command {
  return clusterCommand(
    'move-leader',
    'transfer leadership to another member, for example before node maintenance',
  )
    .argument('[member]', 'new leader, such as demo-2 or 2 (default: the most up-to-date voter)')
    .action(lazily(async () => (await import('./run-etcdctl.ts')).runMoveLeader));
}

const DEFRAG_HELP = `
A member does not respond while it is being defragmented. Members are therefore defragmented one at a time, and only
while all other members are serving. The leader goes last, after it has transferred leadership. To defragment
regularly without making clients wait, set spec.maintenance.defrag.schedule.`;

export function defragCommand(): Command {
  return clusterCommand(
    'defrag',
    'defragment the members one at a time to reclaim the space that compaction freed',
  )
    .addOption(outputOption())
    .addHelpText('after', DEFRAG_HELP)
    .action(lazily(async () => (await import('./run-etcdctl.ts')).runDefrag));
}

const UPGRADE_HELP = `
Members are replaced one at a time, followers first and the leader last. etcd is upgraded one minor version at a
time. quorate does not downgrade etcd to an earlier minor version.

Examples:
  kubectl etcd upgrade demo --plan
  kubectl etcd upgrade demo --plan --to 3.6.16`;

export function upgradeCommand(): Command {
  return clusterCommand('upgrade', 'show the steps to upgrade a cluster to another etcd version')
    .requiredOption('--plan', 'only show the steps; nothing is changed')
    .option('--to <version>', 'target etcd version (default: the newest tested version)', version)
    .addOption(outputOption())
    .addHelpText('after', UPGRADE_HELP)
    .action(lazily(async () => (await import('./run-upgrade.ts')).runUpgrade));
}

function version(text: string): EtcdVersion {
  const parsed = parseEtcdVersion(text);
  if (parsed === undefined) {
    throw new InvalidArgumentError('Specify a version such as 3.6.16.');
  }
  return parsed;
}
