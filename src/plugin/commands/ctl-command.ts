import { Command, Option } from 'commander';
import { backupCommand } from './backup-command.ts';
import { backupsCommand } from './backups-command.ts';
import { defragCommand } from './defrag-command.ts';
import { doctorCommand } from './doctor-command.ts';
import { membersCommand } from './members-command.ts';
import { moveLeaderCommand } from './move-leader-command.ts';
import { recoverCommand } from './recover-command.ts';
import { restoreCommand } from './restore-command.ts';
import { shellCommand } from './shell-command.ts';
import { statusCommand } from './status-command.ts';
import { supportBundleCommand } from './support-bundle-command.ts';
import { upgradeCommand } from './upgrade-command.ts';
import { whyCommand } from './why-command.ts';

/** `kubectl etcd`, which is `quorate ctl`: clusters on Kubernetes, for whoever is on call. */
export function ctlCommand(name: string): Command {
  const ctl = new Command(name)
    .description('see how the etcd clusters of a Kubernetes namespace are, why, and what to do')
    .addOption(new Option('-n, --namespace <name>', 'namespace; that of the context unless given'))
    .addOption(new Option('--context <name>', 'context of the kubeconfig; its current one unless given'))
    .addOption(new Option('--kubeconfig <file>', '$KUBECONFIG or ~/.kube/config unless given'))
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
    upgradeCommand(),
    supportBundleCommand(),
  ];
}
