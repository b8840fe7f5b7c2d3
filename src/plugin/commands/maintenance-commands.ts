/** Defines the commands for the routine maintenance of a running cluster. */

import { Command, InvalidArgumentError, Option } from 'commander';
import { type EtcdVersion, parseEtcdVersion } from '../../model/etcd-version.ts';
import { wholeNumber } from '../../runtime/cli/option-values.ts';
import { outputOption } from '../../runtime/terminal/output-option.ts';
import { CLUSTER_OR_RELEASE, clusterCommand, clusterOrReleaseCommand, lazily } from './define-command.ts';

const SHELL_HELP = `
The endpoints and certificates are set automatically. Without a command, reads one command per line until Ctrl-D.

Examples:
  kubectl etcd shell demo
  kubectl etcd shell demo -- get /registry --prefix --keys-only
  kubectl etcd shell demo -- endpoint status -w table

Exit status: the exit status of etcdctl.`;

export function shellCommand(): Command {
  return clusterOrReleaseCommand('shell', 'run etcdctl commands against a cluster')
    .argument('[command...]', 'etcdctl command, after --')
    .addHelpText('after', SHELL_HELP)
    .action(lazily(async () => (await import('./run-etcdctl.ts')).runShell));
}

export function moveLeaderCommand(): Command {
  return clusterOrReleaseCommand(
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
  return clusterOrReleaseCommand(
    'defrag',
    'defragment the members one at a time to reclaim the space that compaction freed',
  )
    .addOption(outputOption())
    .addHelpText('after', DEFRAG_HELP)
    .action(lazily(async () => (await import('./run-etcdctl.ts')).runDefrag));
}

const USAGE_HELP = `
Reads a snapshot of a follower in a temporary Pod. This also works while the database is full. Values are never shown.
Live bytes are the current revisions of keys. History bytes are earlier revisions, which a compaction discards.

Examples:
  kubectl etcd usage demo
  kubectl etcd usage demo --depth 4 -o json
  kubectl etcd usage --file snapshot.db`;

const DEPTH_DEFAULT = 3;
const DEPTH_MAX = 8;

export function usageCommand(): Command {
  return new Command('usage')
    .description('show which prefixes and keys fill the database, and how to free space')
    .argument('[name]', CLUSTER_OR_RELEASE)
    .option('--file <file>', 'read this file from `etcdctl snapshot save` instead of a cluster')
    .option('--depth <n>', 'number of prefix levels to show', wholeNumber(1, DEPTH_MAX), DEPTH_DEFAULT)
    .addOption(
      new Option('--separator <char>', 'character that ends a prefix')
        .argParser(separator)
        .default(separator('/'), '/'),
    )
    .addOption(outputOption())
    .addHelpText('after', USAGE_HELP)
    .action(lazily(async () => (await import('./run-usage.ts')).runUsage));
}

function separator(text: string): number {
  if (Buffer.byteLength(text) !== 1) {
    throw new InvalidArgumentError('Specify one ASCII character, such as ":".');
  }
  return text.charCodeAt(0);
}

const REPLACE_HELP = `
Deletes the Pod and the volume of the member, and waits until its replacement has copied the data and serves. The
command refuses unless the other members have a quorum. A member that serves is replaced only while all others serve.

The scheduler chooses the new node. To rule out the current one, cordon it first.

Exit status: 0 the replacement serves, 1 the member was not replaced or does not serve yet, 2 usage error.`;

export function replaceCommand(): Command {
  return clusterOrReleaseCommand(
    'replace',
    'replace a member and its volume, to move it off a dead, drained or shared node',
  )
    .argument('<member>', 'member to replace, such as demo-2 or 2')
    .option('--yes', 'do not ask for confirmation', false)
    .addOption(outputOption())
    .addHelpText('after', REPLACE_HELP)
    .action(lazily(async () => (await import('./run-replace.ts')).runReplace));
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
