/** The command lines of the local cluster commands. Each command imports its implementation only when it runs. */

import { Argument, Command, InvalidArgumentError, Option } from 'commander';
import { DEFAULT_ETCD_VERSION, TESTED_ETCD_VERSIONS } from '../../model/etcd-version.ts';
import { SIZE_MAX, wholeNumber } from '../../runtime/cli/option-values.ts';
import { type OutputFormat, outputOption } from '../../runtime/terminal/output-option.ts';
import { STEP_HELP } from '../demo/demo-steps.ts';
import type { ContainerName } from '../local/cluster-paths-and-addresses.ts';
import type { LocalBackupArguments } from './run-backup.ts';
import type { DemoArguments } from './run-demo-command.ts';
import type { DownArguments } from './run-down.ts';
import type { FormArguments, KillArguments, ScaleArguments } from './run-member-commands.ts';
import type { LocalRestoreArguments } from './run-restore.ts';
import type { LocalStatusArguments } from './run-status.ts';
import type { UpArguments } from './run-up.ts';
import { type ClusterArguments, stateOption } from './state-folder.ts';

/** Returns the commands, in the order in which the help lists them. */
export function localClusterCommands(): readonly Command[] {
  const onStateDirectory = [
    upCommand(),
    statusCommand(),
    scaleCommand(),
    killCommand(),
    wipeCommand(),
    formCommand(),
    backupCommand(),
    restoreCommand(),
    recoverCommand(),
    downCommand(),
  ];
  return [
    demoCommand(),
    ...onStateDirectory.map((each) => each.addOption(stateOption()).addOption(outputOption())),
  ];
}

const DEFAULT_SIZE = 3;
const SEED_MAX = 2 ** 32 - 1;

const DEMO_HELP = `
Starts a temporary cluster and runs a sequence of steps against it while a client writes continuously. At the
end, it verifies that no acknowledged write was lost and that all members have the same data. You do not need
Kubernetes.

Steps:
${STEP_HELP.map((line) => `  ${line}`).join('\n')}

A step is complete when all desired members are serving and the cluster has acknowledged a new write. Before
the next step, the demo waits until etcd's peer connections are 5 s old, because etcd rejects membership changes
until then.

Examples:
  quorate demo
  quorate demo --size 5 --etcd 3.5.35
  quorate demo --steps form,scale:5,kill:leader,wipe:2,scale:3 --json results.json
  quorate demo --steps form,backup,delete,restore

Exit status: 0 if all checks passed, 1 if the demo failed, 2 for a usage error, 130 if interrupted by Ctrl-C.`;

/** Defines `quorate demo`, which runs a scripted sequence of steps against a real cluster on this machine. */
function demoCommand(): Command {
  return new Command('demo')
    .description('scale and disrupt a real etcd cluster on this machine, and verify that no write is lost')
    .option('--size <n>', 'initial number of members', wholeNumber(1, SIZE_MAX), DEFAULT_SIZE)
    .option('--etcd <version>', 'etcd version to run; installed if missing', DEFAULT_ETCD_VERSION)
    .option('--steps <list>', 'comma-separated list of demo steps to run (see below)')
    .option('--json <file>', 'write the results as JSON to this file, or to stdout if "-"')
    .option(
      '--seed <k>',
      'random seed; the same seed picks the same IP addresses, and the same followers to disrupt',
      wholeNumber(0, SEED_MAX),
    )
    .option('--network <prefix>', 'use IPv6 addresses with this /64 prefix, such as fd71:7:7:7')
    .option('--keep', 'keep the state directory, so that `quorate up --state` can restart the cluster', false)
    .option('--plain', 'print every event, instead of the live dashboard or the main decisions', false)
    .option('--no-settle', 'start each demo step immediately, even if etcd still rejects membership changes')
    .addHelpText('after', DEMO_HELP)
    .action(async (options: DemoArguments, command: Command) => {
      const { runDemoCommand } = await import('./run-demo-command.ts');
      process.exitCode = await runDemoCommand(options, command);
    });
}

const UP_HELP = `
Starts the cluster in the state directory, or creates a new cluster there. You do not need Kubernetes: a supervisor
process runs the members, a DNS server and a fake Kubernetes API server. The cluster listens only on loopback
addresses, and runs in the background until you run \`quorate down\`.

Examples:
  quorate up
  quorate up --size 5 --etcd 3.7.3 --state /tmp/five

To use IPv6, first route all addresses of a network to this machine:
  sudo ip -6 route add local fd71:7:7:7::/64 dev lo
  sudo sysctl net.ipv6.ip_nonlocal_bind=1
  quorate up --network fd71:7:7:7

Exit status: 0 if all members are serving, 1 if they are not, 2 for a usage error.`;

/** Defines `quorate up`, which starts a persistent local cluster. */
function upCommand(): Command {
  return new Command('up')
    .description('start a real etcd cluster on this machine to experiment with')
    .option(
      '--size <n>',
      "number of members (default: 3, or an existing cluster's previous size)",
      wholeNumber(0, SIZE_MAX),
    )
    .option('--etcd <version>', `etcd version for a new cluster (default: ${DEFAULT_ETCD_VERSION})`)
    .option(
      '--network <prefix>',
      'use IPv6 addresses with this /64 prefix for a new cluster, such as fd71:7:7:7',
    )
    .option('--foreground', 'run in the foreground and print events until you press Ctrl-C', false)
    .addHelpText('after', UP_HELP)
    .action(async (options: UpArguments, command: Command) => {
      const { runUp } = await import('./run-up.ts');
      process.exitCode = await runUp(options, command);
    });
}

const STATUS_HELP = `
Examples:
  quorate status
  quorate status --watch
  quorate status --json | jq '.members[] | {name, role, pids}'

Exit status: 0 if the cluster's supervisor responded, 1 if no supervisor is running, 2 for a usage error.`;

/** Defines `quorate status`, which shows the members of a local cluster. */
function statusCommand(): Command {
  return new Command('status')
    .description("show the members of the local cluster and each agent's latest decision")
    .option('-w, --watch', 'refresh every second until you press Ctrl-C', false)
    .addOption(new Option('--json', 'shorthand for --output json').default(false).conflicts('watch'))
    .addHelpText('after', STATUS_HELP)
    .action(async (options: LocalStatusArguments) => {
      const { runStatus } = await import('./run-status.ts');
      process.exitCode = await runStatus(options);
    });
}

const SCALE_HELP = `
Scaling to 0 hibernates the cluster: all members stop, but they remain in the member list and keep their data.

Examples:
  quorate scale 5
  quorate scale 0 --no-wait

Exit status: 0 if all desired members are serving, 1 if they are not, 2 for a usage error.`;

/** Defines `quorate scale`, which changes the size of a local cluster. */
function scaleCommand(): Command {
  return new Command('scale')
    .description('change the number of members of the local cluster')
    .argument('<n>', `number of members, from 0 to ${SIZE_MAX}`, wholeNumber(0, SIZE_MAX))
    .option('--no-wait', 'return immediately instead of waiting until all members are serving')
    .addHelpText('after', SCALE_HELP)
    .action(async (replicas: number, options: ScaleArguments) => {
      const { runScale } = await import('./run-member-commands.ts');
      process.exitCode = await runScale(replicas, options);
    });
}

const KILL_HELP = `
Simulates a crash. Select the member by its role (leader or follower), its ordinal, or its name, such as demo-2.
The process is restarted as a kubelet would do it: immediately the first time, then after 10 s, 20 s, and so on.

Examples:
  quorate kill leader
  quorate kill 2 agent
  quorate kill follower --signal STOP    # to resume it, send --signal CONT to the same ordinal

Exit status: 0 if the signal was sent, 1 if it was not, 2 for a usage error.`;

/** Defines `quorate kill`, which simulates a crash of one process in a local cluster. */
function killCommand(): Command {
  return new Command('kill')
    .description('kill the etcd or agent process of a member of the local cluster')
    .argument('<member>', 'leader, follower, an ordinal, or a member name')
    .addArgument(new Argument('[process]', 'the process to kill').choices(['etcd', 'agent']).default('etcd'))
    .addOption(
      new Option('--signal <name>', 'the signal to send')
        .choices(['KILL', 'TERM', 'STOP', 'CONT', 'INT', 'HUP', 'QUIT'])
        .default('KILL'),
    )
    .addHelpText('after', KILL_HELP)
    .action(async (member: string, container: ContainerName, options: KillArguments, command: Command) => {
      const { runKill } = await import('./run-member-commands.ts');
      process.exitCode = await runKill(member, container, options, command);
    });
}

const WIPE_HELP = `
Deletes the member's Pod and empties its volume. Select the member by its role (leader or follower), its ordinal,
or its name, such as demo-2.

If a majority of the members lose their volumes, the cluster loses quorum and does not recover automatically. You
must then run \`quorate recover\` or \`quorate restore\`.

Examples:
  quorate wipe follower
  quorate wipe 2 --output json

Exit status: 0 if the volume was erased, 1 if it was not, 2 for a usage error.`;

/** Defines `quorate wipe`, which simulates the loss of a disk. */
function wipeCommand(): Command {
  return new Command('wipe')
    .description("erase a member's volume in the local cluster to simulate a lost disk")
    .argument('<member>', 'leader, follower, an ordinal, or a member name')
    .addHelpText('after', WIPE_HELP)
    .action(async (member: string, options: ClusterArguments, command: Command) => {
      const { runWipe } = await import('./run-member-commands.ts');
      process.exitCode = await runWipe(member, options, command);
    });
}

const FORM_HELP = `
A new cluster forms only after every member has reported that its volume is empty. If a member's agent is not
running, the other members wait for it. Use this command to stop waiting for that member, but only if you do not
need any data that may be on its volume. Any such data is moved to quarantine/ on the volume, and is not deleted.

Examples:
  quorate form --without 2
  quorate form --without demo-0 demo-2

Exit status: 0 if the request was recorded, 1 if it failed, 2 for a usage error.`;

/** Defines `quorate form`, which lets a local cluster form without waiting for some of its members. */
function formCommand(): Command {
  return new Command('form')
    .description('form (bootstrap) the local cluster without waiting for members that cannot start')
    .requiredOption('--without <member...>', 'ordinals or names of the members not to wait for')
    .addHelpText('after', FORM_HELP)
    .action(async (options: FormArguments, command: Command) => {
      const { runForm } = await import('./run-member-commands.ts');
      process.exitCode = await runForm(options, command);
    });
}

const BACKUP_HELP = `
Takes a snapshot, and stores it together with a small JSON file of metadata for \`quorate restore\`. A backup to a
file is a plain etcd snapshot, which etcdutl can also open.

For s3:// locations, set the standard variables AWS_ACCESS_KEY_ID, AWS_SECRET_ACCESS_KEY and AWS_REGION. For an
object store other than AWS, also set AWS_ENDPOINT_URL.

With --continuous, the location is a directory or a bucket prefix, and every change is archived there until you
press Ctrl-C. \`quorate restore\` can then restore any revision or point in time.

Examples:
  quorate backup before-lunch.db
  quorate backup s3://backups/etcd/before-lunch
  quorate backup --continuous backups

Exit status: 0 if the backup was stored and verified, 1 if it failed, 2 for a usage error.`;

/** Defines `quorate backup`, which backs up the running local cluster. */
function backupCommand(): Command {
  return new Command('backup')
    .description('back up the local cluster to a file or an S3 bucket')
    .argument('<location>', 'a file path, or s3://BUCKET/NAME')
    .option('--continuous', 'keep running and archive every change, for point-in-time recovery')
    .addHelpText('after', BACKUP_HELP)
    .action(async (location: string, options: LocalBackupArguments, command: Command) => {
      const { runBackup, runContinuousBackup } = await import('./run-backup.ts');
      const run = options.continuous === true ? runContinuousBackup : runBackup;
      process.exitCode = await run(location, options, command);
    });
}

const RESTORE_HELP = `
Restarts the cluster with the data from the backup and the same members as before. The restored cluster is a new
generation: it has a new cluster ID, and a revision far higher than any that clients have seen. The current data
is moved to quarantine/ on each volume.

The location can also be a file from \`etcdctl snapshot save\`, either as it is or packed with gzip, zstd or zip.

For point-in-time recovery, use --revision or --time with the location that you passed to
\`quorate backup --continuous\`. Users and roles are restored from the last snapshot before that point, because
etcd's change stream does not include them.

Examples:
  quorate restore before-lunch.db
  quorate restore s3://backups/etcd/before-lunch
  quorate restore backups --time 2026-03-01T12:30:00Z
  quorate restore backups --revision 4711

Exit status: 0 if all members are serving the restored data, 1 if they are not, 2 for a usage error.`;

/** Defines `quorate restore`, which replaces the data of the local cluster with a backup. */
function restoreCommand(): Command {
  return new Command('restore')
    .description('restore the local cluster from a backup')
    .argument(
      '<location>',
      'the file path or s3://BUCKET/NAME of a backup, or of a snapshot from another tool',
    )
    .addOption(
      new Option('--revision <number>', 'restore the state at this revision')
        .argParser(parseRevision)
        .conflicts('time'),
    )
    .addOption(
      new Option('--time <time>', 'restore the state at this time, such as 2026-03-01T12:30:00Z').argParser(
        parseTime,
      ),
    )
    .option(
      '--history <id>',
      'the backup history to restore, if several match; `quorate ctl backups` lists them',
    )
    .option(
      '--skip-hash-check',
      'accept a snapshot without an integrity hash, such as a copied member/snap/db',
    )
    .addHelpText('after', RESTORE_HELP)
    .action(async (location: string, options: LocalRestoreArguments, command: Command) => {
      const { runRestore } = await import('./run-restore.ts');
      process.exitCode = await runRestore(location, options, command);
    });
}

function parseRevision(text: string): number {
  if (!/^[1-9][0-9]*$/.test(text) || !Number.isSafeInteger(Number(text))) {
    throw new InvalidArgumentError('The revision must be a positive integer.');
  }
  return Number(text);
}

function parseTime(text: string): number {
  const ms = /^\d{4}-\d\d-\d\dT/.test(text) ? Date.parse(text) : Number.NaN;
  if (Number.isNaN(ms)) {
    throw new InvalidArgumentError('Use the format 2026-03-01T12:30:00Z. Without the Z, the time is local.');
  }
  return ms;
}

const RECOVER_HELP = `
Use this command if a majority of the members have permanently lost their disks. It creates a new cluster from
the surviving member with the newest raft log, and the other members join as new members. The new cluster has a
new cluster ID, and a revision far higher than any that clients have seen.

All data of that member is preserved, but writes that reached only the lost members are lost. The old data is
moved to quarantine/ on each volume.

The command fails if a quorum of the members still has its data. In that case, \`quorate up\` brings the cluster
back without data loss.

Examples:
  quorate wipe 0 & quorate wipe 1; wait
  quorate recover

Exit status: 0 if all members are serving, 1 if they are not, 2 for a usage error.`;

/** Defines `quorate recover`, which recovers a local cluster from quorum loss. */
function recoverCommand(): Command {
  return new Command('recover')
    .description('recover the local cluster from permanent quorum loss, using a surviving member')
    .addHelpText('after', RECOVER_HELP)
    .action(async (options: ClusterArguments, command: Command) => {
      const { runRecover } = await import('./run-restore.ts');
      process.exitCode = await runRecover(options, command);
    });
}

const DOWN_HELP = `
The data is kept unless you use --purge, so \`quorate up\` restarts the same cluster.

Examples:
  quorate down
  quorate down --purge

Exit status: 0 if the cluster was stopped, 1 if it was not running or could not be stopped, 2 for a usage error.`;

/** Defines `quorate down`, which stops a local cluster and optionally deletes it. */
function downCommand(): Command {
  return new Command('down')
    .description('stop the local cluster and keep its data')
    .option('--purge', 'also delete the data', false)
    .addHelpText('after', DOWN_HELP)
    .action(async (options: DownArguments) => {
      const { runDown } = await import('./run-down.ts');
      process.exitCode = await runDown(options);
    });
}

/** Defines `quorate etcd`, which manages the etcd binaries on this machine. */
export function etcdCommand(): Command {
  return new Command('etcd')
    .description('find, build or download the etcd binaries')
    .addCommand(etcdInstallCommand());
}

const ETCD_INSTALL_HELP = `
Tries these sources of etcd, etcdctl and etcdutl in order, and verifies each binary by running it:
  1. ETCD_BIN: a directory that contains the binaries, or the path of etcd in that directory
  2. the cache: $XDG_CACHE_HOME/quorate/etcd/VERSION, or ~/.cache/quorate/etcd/VERSION by default
  3. etcd's Go modules, which are built into the cache if go is on the PATH
  4. the official release, which is downloaded into the cache and verified against its SHA256SUMS

Exit status: 0 if all versions are installed, 1 if any version is missing, 2 for a usage error.`;

/** Defines `quorate etcd install`. */
function etcdInstallCommand(): Command {
  return new Command('install')
    .description('find the etcd binaries, and install them if they are missing')
    .argument(
      '[VERSION...]',
      `etcd versions, such as ${DEFAULT_ETCD_VERSION} (the default), or "all" for ${TESTED_ETCD_VERSIONS.join(', ')}`,
    )
    .addOption(new Option('-o, --output <format>', 'output format').choices(['text', 'json']).default('text'))
    .addHelpText('after', ETCD_INSTALL_HELP)
    .action(async (args: readonly string[], options: { readonly output: OutputFormat }, command: Command) => {
      const { runEtcdInstall } = await import('./run-etcd-install.ts');
      process.exitCode = await runEtcdInstall(args, options.output, command);
    });
}
