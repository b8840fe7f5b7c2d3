import { Command, Option } from 'commander';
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

Exit status: 0 the restored data is served, 1 the restore failed or was not confirmed, 2 usage error.`;

export function restoreCommand(): Command {
  return new Command('restore')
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
    .addOption(outputOption())
    .addHelpText('after', HELP)
    .action(async (name: string, options: RestoreArguments, command: Command) => {
      const { runRestore } = await import('./run-restore.ts');
      process.exitCode = await runRestore(name, options, command);
    });
}
