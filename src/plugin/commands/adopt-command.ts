import { Command } from 'commander';
import type { AdoptArguments } from './run-adopt.ts';

const HELP = `
An EtcdCluster uses the PVCs data-NAME-0, data-NAME-1 and so on. This command binds the volumes of the specified PVCs
to PVCs with those names, in the specified order, and deletes the old PVCs. No data is copied or changed. Stop the old
etcd cluster first. You need the permission to update PersistentVolumes. If the command is interrupted, run it again.

Example:
  kubectl etcd adopt demo --pvc etcd-data-demo-0 --pvc etcd-data-demo-1 --pvc etcd-data-demo-2`;

export function adoptCommand(): Command {
  return new Command('adopt')
    .description('rename the PVCs of a stopped etcd cluster, so that an EtcdCluster can adopt their data')
    .argument('<name>', 'name of the EtcdCluster')
    .requiredOption(
      '--pvc <name>',
      'a PVC with the data of a member; repeat for each member',
      (name: string, names: readonly string[] = []) => [...names, name],
    )
    .option('--yes', 'do not ask for confirmation', false)
    .addHelpText('after', HELP)
    .action(async (name: string, options: AdoptArguments, command: Command) => {
      const { runAdopt } = await import('./run-adopt.ts');
      process.exitCode = await runAdopt(name, options, command);
    });
}
