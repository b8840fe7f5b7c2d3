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
  kubectl etcd restore demo --dry-run -o yaml

Exit status: 0 the restored data is served, 1 the restore failed or was not confirmed, 2 wrong usage.`;

export function restoreCommand(): Command {
  return new Command('restore')
    .description('replace the data of a cluster with a backup, or create a cluster from a backup')
    .argument('<name>', 'an EtcdCluster')
    .option('--dry-run', 'only show the plan; with -o yaml, print the EtcdRestore', false)
    .option('--new', 'create the cluster, with the spec of the cluster that was backed up', false)
    .option('--yes', 'do not ask for confirmation', false)
    .option('--no-wait', 'do not wait until the cluster serves')
    .option(
      '--backup <name>',
      'an EtcdBackup, a stored path, or a folder (its newest backup); by default the schedule or the last backup',
    )
    .addOption(new Option('--time <time>', 'back to this moment, such as 2026-03-01T12:00:00Z'))
    .addOption(
      new Option('--revision <n>', 'back to this revision')
        .argParser(wholeNumber(1, Number.MAX_SAFE_INTEGER))
        .conflicts('time'),
    )
    .option('--history <id>', 'the history to restore, if several fit; `backups` lists them')
    .addOption(outputOption())
    .addHelpText('after', HELP)
    .action(async (name: string, options: RestoreArguments, command: Command) => {
      const { runRestore } = await import('./run-restore.ts');
      process.exitCode = await runRestore(name, options, command);
    });
}
