import { Command } from 'commander';
import { outputOption } from '../../runtime/terminal/output-option.ts';
import type { BackupArguments } from './run-backup.ts';
import { stateOption } from './state-folder.ts';

const HELP = `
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
export function backupCommand(): Command {
  return new Command('backup')
    .description('back up the local cluster to a file or an S3 bucket')
    .argument('<location>', 'a file path, or s3://BUCKET/NAME')
    .option('--continuous', 'keep running and archive every change, for point-in-time recovery')
    .addOption(stateOption())
    .addOption(outputOption())
    .addHelpText('after', HELP)
    .action(async (location: string, options: BackupArguments, command: Command) => {
      if (options.continuous === true) {
        const { runContinuousBackup } = await import('./run-continuous-backup.ts');
        process.exitCode = await runContinuousBackup(location, options, command);
        return;
      }
      const { runBackup } = await import('./run-backup.ts');
      process.exitCode = await runBackup(location, options, command);
    });
}
