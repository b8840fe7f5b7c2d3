import { Command, InvalidArgumentError, Option } from 'commander';
import { outputOption } from '../../runtime/terminal/output-option.ts';
import type { RestoreArguments } from './run-restore.ts';
import { stateOption } from './state-folder.ts';

const HELP = `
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
export function restoreCommand(): Command {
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
    .addOption(stateOption())
    .addOption(outputOption())
    .addHelpText('after', HELP)
    .action(async (location: string, options: RestoreArguments, command: Command) => {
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
