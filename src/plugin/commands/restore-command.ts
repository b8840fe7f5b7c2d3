import { Command, Option } from 'commander';
import { EXIT } from '../../runtime/cli/exit-code.ts';
import { wholeNumber } from '../../runtime/cli/option-values.ts';
import { outputOption } from '../../runtime/terminal/output-option.ts';
import type { RestoreArguments } from './run-restore.ts';

const HELP = `
Shows the plan, asks for confirmation, creates an EtcdRestore, and follows it until the cluster serves the restored data.

Examples:
  kubectl etcd restore demo
  kubectl etcd restore demo --time 2026-03-01T12:00:00Z
  kubectl etcd restore demo --backup s3://backups/default/demo/
  kubectl etcd restore copy --new --backup nightly
  kubectl etcd restore imported --new --from-file snapshot.db.gz
  kubectl etcd restore demo --dry-run -o yaml
  kubectl etcd restore demo --from s3://backups --key-file backup.key --take-over
  kubectl etcd restore demo --from s3://backups --key-file backup.key --rehearse --schedule @daily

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
  new Option(
    '--take-over',
    'with --from: mark the old cluster as superseded; needs write access to the bucket',
  ),
  new Option('--rehearse', 'with --from: restore and measure, but create no cluster').conflicts('takeOver'),
  new Option('--schedule <cron>', 'with --from: repeat the rehearsal')
    .implies({ rehearse: true })
    .conflicts('takeOver'),
  new Option('--max-data-age <duration>', 'with --from: fail the rehearsal if the newest write is older')
    .implies({ rehearse: true })
    .conflicts('takeOver'),
];

export function restoreCommand(): Command {
  const command = new Command('restore')
    .description('replace the data of a cluster with a backup, or create a cluster from a backup')
    .argument('<name>', 'name of the EtcdCluster')
    .option('--dry-run', 'only show the plan; with -o yaml, print the EtcdRestore', false)
    .option('--new', 'create the cluster, with the spec of the cluster that was backed up', false)
    .option('--yes', 'do not ask for confirmation', false)
    .option('--no-wait', 'do not wait until the cluster is available')
    .option(
      '--backup <name>',
      'backup to restore: an EtcdBackup, or a path in the backup store; a directory selects its newest backup (default: the backup schedule of the cluster, or else its latest backup)',
    )
    .addOption(new Option('--time <time>', 'restore to this point in time, such as 2026-03-01T12:00:00Z'))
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
    .option('--template <file>', 'with --new: a manifest of an EtcdCluster whose spec the new cluster gets')
    .addOption(
      new Option(
        '--from <url>',
        'create the cluster from the backups in this bucket, with the spec and the Secrets that are stored there',
      )
        .implies({ new: true })
        .conflicts(['fromFile', 'skipHashCheck']),
    );
  for (const option of STORE_OPTIONS) {
    command.addOption(option);
  }
  return command
    .addOption(outputOption())
    .addHelpText('after', HELP)
    .action(async (name: string, options: RestoreArguments) => {
      const misplaced = STORE_OPTIONS.find(
        (each) => command.getOptionValueSource(each.attributeName()) === 'cli',
      );
      if (misplaced !== undefined && options.from === undefined) {
        command.error(`${misplaced.long} applies only to a restore from a bucket; add --from`, {
          exitCode: EXIT.usage,
        });
      }
      const { runRestore } = await import('./run-restore.ts');
      process.exitCode = await runRestore(name, options, command);
    });
}
