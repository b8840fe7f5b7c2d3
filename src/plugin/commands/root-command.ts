import { Command } from 'commander';
import { backupCommand, backupsCommand, recoverCommand, restoreCommand } from './backup-commands.ts';
import {
  doctorCommand,
  membersCommand,
  statusCommand,
  supportBundleCommand,
  whyCommand,
} from './diagnostic-commands.ts';
import {
  defragCommand,
  moveLeaderCommand,
  replaceCommand,
  shellCommand,
  upgradeCommand,
  usageCommand,
} from './maintenance-commands.ts';
import { adoptCommand, migrateCommand } from './migration-commands.ts';

/** Builds `kubectl etcd`, also available as `quorate ctl`, which operates clusters on Kubernetes. */
export function rootCommand(name: string): Command {
  const ctl = new Command(name)
    .description('inspect, troubleshoot and operate etcd clusters on Kubernetes')
    .option('-n, --namespace <name>', 'namespace (default: the namespace of the context)')
    .option('--context <name>', 'kubeconfig context (default: the current context)')
    .option('--kubeconfig <file>', 'kubeconfig file (default: $KUBECONFIG or ~/.kube/config)')
    .configureHelp({ showGlobalOptions: true });
  for (const command of commands()) {
    ctl.addCommand(command.copyInheritedSettings(ctl));
  }
  return ctl;
}

function commands(): readonly Command[] {
  return [
    statusCommand(),
    membersCommand(),
    whyCommand(),
    doctorCommand(),
    usageCommand(),
    shellCommand(),
    moveLeaderCommand(),
    defragCommand(),
    replaceCommand(),
    backupCommand(),
    backupsCommand(),
    restoreCommand(),
    recoverCommand(),
    migrateCommand(),
    adoptCommand(),
    upgradeCommand(),
    supportBundleCommand(),
  ];
}
