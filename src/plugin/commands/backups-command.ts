import { Command } from 'commander';
import type { OutputFormat } from '../../runtime/terminal/output-option.ts';
import { outputOption } from '../../runtime/terminal/output-option.ts';

const HELP = `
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
    .addHelpText('after', HELP)
    .action(async (name: string, options: { readonly output: OutputFormat }, command: Command) => {
      const { runBackups } = await import('./run-backups.ts');
      process.exitCode = await runBackups(name, options.output, command);
    });
}
