import { Command } from 'commander';
import { etcdInstallCommand } from './etcd-install-command.ts';

/** Defines `quorate etcd`, which manages the etcd binaries on this machine. */
export function etcdCommand(): Command {
  return new Command('etcd')
    .description('find, build or download the etcd binaries')
    .addCommand(etcdInstallCommand());
}
