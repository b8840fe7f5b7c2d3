/** Defines the commands that back up, restore and recover a cluster. */

import { Command, InvalidArgumentError, Option } from 'commander';
import type { RestoreKeys } from '../../api/types/etcd-restore.ts';
import { EXIT } from '../../runtime/cli/exit-code.ts';
import { wholeNumber } from '../../runtime/cli/option-values.ts';
import { outputOption } from '../../runtime/terminal/output-option.ts';
import { clusterCommand, lazily } from './define-command.ts';

const BACKUP_HELP = `
The backup is written to the same location as the cluster's scheduled backups. If the cluster has no
backup schedule, the location of its latest backup is used.

Exit status: 0 the backup was stored and verified, 1 the backup failed, 2 usage error.`;

export function backupCommand(): Command {
  return clusterCommand('backup', 'back up a cluster now')
    .option('--like <backup>', 'EtcdBackup whose backup location and settings to use')
    .option('--no-wait', 'do not wait for the backup to finish')
    .addOption(outputOption())
    .addHelpText('after', BACKUP_HELP)
    .action(lazily(async () => (await import('./run-backup.ts')).runBackup));
}

const BACKUPS_HELP = `
For a cluster, shows what the Pods of its EtcdBackups last found in their stores. For a URL or a directory, reads
the store directly, without Kubernetes. Credentials then come from each cloud's standard environment variables, such
as AWS_ACCESS_KEY_ID and AWS_ENDPOINT_URL, GOOGLE_APPLICATION_CREDENTIALS, or AZURE_STORAGE_KEY.

Examples:
  kubectl etcd backups demo
  kubectl etcd backups s3://etcd-backups/production
  kubectl etcd backups gs://etcd-backups
  kubectl etcd backups azure://ACCOUNT/CONTAINER
  kubectl etcd backups ./backups

Exit status: 0 backups were found, 1 none were found or the store cannot be read, 2 usage error.`;

export function backupsCommand(): Command {
  return new Command('backups')
    .description('list the backups of a cluster or in a backup store, and which revisions can be restored')
    .argument(
      '<name>',
      'name of an EtcdCluster, a backup store URL, or a directory path that contains a slash',
    )
    .addOption(outputOption())
    .addHelpText('after', BACKUPS_HELP)
    .action(lazily(async () => (await import('./run-backup.ts')).runBackups));
}

const RESTORE_HELP = `
Shows the plan, asks for confirmation, creates an EtcdRestore, and follows it until the cluster serves the restored data.

Examples:
  kubectl etcd restore demo
  kubectl etcd restore demo --time 2026-03-01T12:00:00Z
  kubectl etcd restore demo --prefix /app/ --time 2026-03-01T12:00:00Z
  kubectl etcd restore demo --backup s3://backups/default/demo/
  kubectl etcd restore copy --new --backup nightly
  kubectl etcd restore imported --new --from-file snapshot.db.gz
  kubectl etcd restore demo --dry-run -o yaml
  kubectl etcd restore demo --from s3://backups --key-file backup.key --take-over
  kubectl etcd restore demo --from s3://backups --key-file backup.key --take-over --schedule @daily

With --prefix, the cluster keeps serving, and only missing keys with that prefix are re-created. The command first shows
the differences. This form also works for a release of the etcd chart.

With --from, the bucket is read from this machine, with the environment variables of \`kubectl etcd backups\`.

Exit status: 0 the restored data is served, 1 the restore failed or was not confirmed, 2 usage error.`;

/** The options that apply only with --from. */
const STORE_OPTIONS = [
  new Option(
    '--credentials-secret <name>',
    'with --from: existing Secret with the credentials for the bucket',
  ),
  new Option(
    '--service-account <name>',
    'with --from: ServiceAccount of the restore Job, for a cloud identity',
  ),
  new Option('--key-secret <name>', 'with --from: existing Secret with the encryption key'),
  new Option('--key-file <file>', 'with --from: file with the encryption key').conflicts('keySecret'),
  new Option(
    '--overrides <yaml>',
    "with --from: changes to the spec, such as '{storage: {storageClassName: fast}}'",
  ),
  new Option('--no-secrets', 'with --from: do not restore the stored CA and passwords'),
  new Option('--rehearse', 'with --from: restore and measure, but create no cluster'),
  new Option('--schedule <cron>', 'with --from: repeat the rehearsal').implies({ rehearse: true }),
  new Option(
    '--max-data-age <duration>',
    'with --from: fail the rehearsal if the newest write is older',
  ).implies({ rehearse: true }),
];

/** The options that answer a refusal. */
const CHOICE_OPTIONS = [
  new Option(
    '--newest',
    'if EtcdBackups with the name in --backup have stored several backups, restore the newest',
  ).conflicts(['from', 'fromFile']),
  new Option(
    '--like <restore>',
    'repeat this EtcdRestore, with another --backup, --history, --time or --revision',
  ).conflicts(['from', 'fromFile', 'new', 'template']),
];

const KEY_OPTIONS = [
  new Option('--prefix <prefix>', 'restore only the keys with this prefix, while the cluster serves')
    .argParser(nonEmptyPrefix)
    .conflicts(['new', 'from', 'fromFile', 'like', 'takeOver', 'template', 'skipHashCheck', 'wait']),
  new Option('--overwrite', 'with --prefix: also overwrite keys whose values have changed, after a backup'),
  new Option('--delete', 'with --prefix: also delete keys that the backup does not have, after a backup'),
];

function nonEmptyPrefix(text: string): string {
  if (text === '') {
    throw new InvalidArgumentError(
      'An empty prefix would select all keys. To restore all data, omit --prefix.',
    );
  }
  return text;
}

export function restoreCommand(): Command {
  const command = clusterCommand(
    'restore',
    'restore a cluster or one prefix from a backup, or create a cluster from a backup',
  )
    .option('--dry-run', 'only show the plan; -o yaml prints a full restore as an EtcdRestore', false)
    .option('--new', 'create the cluster, with the spec and the etcd version of the backup', false)
    .option('--yes', 'do not ask for confirmation', false)
    .option('--no-wait', 'do not wait until the cluster is available')
    .option(
      '--backup <name>',
      'backup to restore: an EtcdBackup, or a path in the backup store; a directory selects its newest backup (default: the backup schedule of the cluster, or else its latest backup)',
    )
    .option('--time <time>', 'restore to this point in time, such as 2026-03-01T12:00:00Z')
    .addOption(
      new Option('--revision <n>', 'restore to this revision')
        .argParser(wholeNumber(1, Number.MAX_SAFE_INTEGER))
        .conflicts('time'),
    )
    .option(
      '--history <id>',
      'backup history to restore, if several match; the `backups` command lists the histories',
    )
    .addOption(
      new Option(
        '--from-file <file>',
        'upload and restore a local file from `etcdctl snapshot save`, or a copied member/snap/db; it can be packed with gzip, zstd or zip',
      ).conflicts(['backup', 'time', 'revision', 'history']),
    )
    .option(
      '--skip-hash-check',
      'accept a snapshot without an integrity hash, such as a copied member/snap/db',
    )
    .addOption(
      new Option(
        '--take-over',
        'mark the cluster that was backed up as superseded; needs write access to the store',
      ).conflicts(['fromFile', 'like']),
    )
    .option('--template <file>', 'with --new: a manifest of an EtcdCluster whose spec the new cluster gets')
    .addOption(
      new Option(
        '--from <url>',
        'create the cluster from the backups in this bucket, with the spec and the Secrets that are stored there',
      )
        .implies({ new: true })
        .conflicts(['fromFile', 'skipHashCheck']),
    );

  for (const option of [...KEY_OPTIONS, ...CHOICE_OPTIONS, ...STORE_OPTIONS]) {
    command.addOption(option);
  }
  return command
    .addOption(outputOption())
    .addHelpText('after', RESTORE_HELP)
    .hook('preAction', rejectMisplacedOption)
    .action(
      lazily(async () =>
        command.getOptionValue('prefix') === undefined
          ? (await import('./run-restore.ts')).runRestore
          : (await import('./run-restore-keys.ts')).runRestoreKeys,
      ),
    );
}

function rejectMisplacedOption(command: Command): void {
  const { prefix, overwrite, delete: deletes } = command.opts<Partial<RestoreKeys>>();
  if (prefix === undefined && (overwrite || deletes)) {
    command.error('--overwrite and --delete apply only to a restore of keys; add --prefix', {
      exitCode: EXIT.usage,
    });
  }

  const misplaced = STORE_OPTIONS.find(
    (each) => command.getOptionValueSource(each.attributeName()) === 'cli',
  );
  if (misplaced !== undefined && command.getOptionValue('from') === undefined) {
    command.error(`${misplaced.long} applies only to a restore from a bucket; add --from`, {
      exitCode: EXIT.usage,
    });
  }
}

const RECOVER_HELP = `
Use this command only if quorum is permanently lost. If you can bring back the missing nodes and volumes, do that
instead; no data is lost then. The command shows the surviving members and which data would be lost, asks for
confirmation, and has the operator form a new cluster from a surviving member or a backup.

Exit status: 0 the new cluster is available, 1 the recovery failed or was not needed, 2 usage error.`;

export function recoverCommand(): Command {
  return clusterCommand('recover', 'recover from permanent quorum loss, using a surviving member or a backup')
    .option('--survivor <member>', 'member whose data to use (default: the member with the newest raft log)')
    .addOption(
      new Option(
        '--from-backup [backup]',
        "recover from this EtcdBackup (default: the cluster's backup schedule, or else its newest backup)",
      ).conflicts('survivor'),
    )
    .addOption(
      new Option('--history <id>', 'backup history to restore, if several match; implies --from-backup')
        .implies({ fromBackup: true })
        .conflicts('survivor'),
    )
    .option('--yes', 'do not ask for confirmation', false)
    .option('--no-wait', 'do not wait until the cluster is available')
    .addHelpText('after', RECOVER_HELP)
    .action(lazily(async () => (await import('./run-recover.ts')).runRecover));
}
