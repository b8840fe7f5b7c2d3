import { Command, Option } from 'commander';
import { adoptCommand } from './adopt-command.ts';
import { backupCommand } from './backup-command.ts';
import { backupsCommand } from './backups-command.ts';
import { defragCommand } from './defrag-command.ts';
import { doctorCommand } from './doctor-command.ts';
import { membersCommand } from './members-command.ts';
import { migrateCommand } from './migrate-command.ts';
import { moveLeaderCommand } from './move-leader-command.ts';
import { recoverCommand } from './recover-command.ts';
import { restoreCommand } from './restore-command.ts';
import { shellCommand } from './shell-command.ts';
import { statusCommand } from './status-command.ts';
import { supportBundleCommand } from './support-bundle-command.ts';
import { upgradeCommand } from './upgrade-command.ts';
import { whyCommand } from './why-command.ts';

/** Builds `kubectl etcd`, also available as `quorate ctl`, which operates clusters on Kubernetes. */
export function ctlCommand(name: string): Command {
  const ctl = new Command(name)
    .description('inspect, troubleshoot and operate etcd clusters on Kubernetes')
    .addOption(new Option('-n, --namespace <name>', 'namespace (default: the namespace of the context)'))
    .addOption(new Option('--context <name>', 'kubeconfig context (default: the current context)'))
    .addOption(new Option('--kubeconfig <file>', 'kubeconfig file (default: $KUBECONFIG or ~/.kube/config)'))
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
    shellCommand(),
    moveLeaderCommand(),
    defragCommand(),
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
