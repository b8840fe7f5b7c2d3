import { Command } from 'commander';
import { outputOption } from '../../runtime/terminal/output-option.ts';
import type { BackupArguments } from './run-backup.ts';
import { stateOption } from './state-folder.ts';

const HELP = `
Beside the snapshot lies a small JSON with all that \`quorate restore\` has to know. A file is a plain snapshot, which
etcdutl opens, too. For s3:// the usual variables count: AWS_ACCESS_KEY_ID, AWS_SECRET_ACCESS_KEY, AWS_REGION, and
AWS_ENDPOINT_URL for a store other than AWS.

With --continuous the place is a folder, or a part of a bucket, that every change goes to, until Ctrl-C. \`quorate restore\`
then brings back any revision, and any time.

Examples:
  quorate backup before-lunch.db
  quorate backup s3://backups/etcd/before-lunch
  quorate backup --continuous backups

Exit status: 0 it was stored and came back whole, 1 it was not, 2 wrong usage.`;

/** `quorate backup`: of the local cluster, while it runs. */
export function backupCommand(): Command {
  return new Command('backup')
    .description('back up the local cluster to a file or a bucket')
    .argument('<place>', 'a file, or s3://BUCKET/NAME')
    .option('--continuous', 'go on, and store every change')
    .addOption(stateOption())
    .addOption(outputOption())
    .addHelpText('after', HELP)
    .action(async (place: string, options: BackupArguments, command: Command) => {
      if (options.continuous === true) {
        const { runContinuousBackup } = await import('./run-continuous-backup.ts');
        process.exitCode = await runContinuousBackup(place, options, command);
        return;
      }
      const { runBackup } = await import('./run-backup.ts');
      process.exitCode = await runBackup(place, options, command);
    });
}
