import { Command, InvalidArgumentError, Option } from 'commander';
import { outputOption } from '../../runtime/terminal/output-option.ts';
import type { RestoreArguments } from './run-restore.ts';
import { stateOption } from './state-folder.ts';

const HELP = `
The cluster restarts as a new generation: another cluster ID, a revision far above any that clients have seen, and the
members it had before. The data it has now is set aside on its volumes, in quarantine/.

With --revision or --time the place is what \`quorate backup --continuous\` was told. Users and roles are those of the snapshot
before that point: they are no part of what etcd tells of its changes.

Examples:
  quorate restore before-lunch.db
  quorate restore s3://backups/etcd/before-lunch
  quorate restore backups --time 2026-03-01T12:30:00Z
  quorate restore backups --revision 4711

Exit status: 0 all members serve the restored data, 1 they do not, 2 wrong usage.`;

/** `quorate restore`: gives the local cluster the data of a backup. */
export function restoreCommand(): Command {
  return new Command('restore')
    .description('give the local cluster the data of a backup')
    .argument('<place>', 'a file, or s3://BUCKET/NAME, as `quorate backup` was told')
    .addOption(
      new Option('--revision <number>', 'the state at this revision')
        .argParser(parseRevision)
        .conflicts('time'),
    )
    .addOption(
      new Option('--time <time>', 'the state at this time, such as 2026-03-01T12:30:00Z').argParser(
        parseTime,
      ),
    )
    .option('--history <id>', 'the history to restore, if several fit; `quorate ctl backups` lists them')
    .addOption(stateOption())
    .addOption(outputOption())
    .addHelpText('after', HELP)
    .action(async (place: string, options: RestoreArguments, command: Command) => {
      const { runRestore } = await import('./run-restore.ts');
      process.exitCode = await runRestore(place, options, command);
    });
}

function parseRevision(text: string): number {
  if (!/^[1-9][0-9]*$/.test(text) || !Number.isSafeInteger(Number(text))) {
    throw new InvalidArgumentError('A revision is a whole number from 1 on.');
  }
  return Number(text);
}

function parseTime(text: string): number {
  const ms = /^\d{4}-\d\d-\d\dT/.test(text) ? Date.parse(text) : Number.NaN;
  if (Number.isNaN(ms)) {
    throw new InvalidArgumentError('Write it as 2026-03-01T12:30:00Z; without a Z it is local time.');
  }
  return ms;
}
