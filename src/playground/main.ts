/**
 * The `quorate` command for a user's machine: the product's commands, the local cluster commands and `kubectl etcd`.
 */
import { benchCommand } from '../../bench/local/bench-command.ts';
import { agentCommand } from '../agent/command.ts';
import { operatorCommand } from '../operator/command.ts';
import { ctlCommand } from '../plugin/commands/root-command.ts';
import { runCommandLine } from '../runtime/cli/command-line.ts';
import { backupCommand } from './commands/backup-command.ts';
import { demoCommand } from './commands/demo-command.ts';
import { downCommand } from './commands/down-command.ts';
import { etcdCommand } from './commands/etcd-command.ts';
import { formCommand } from './commands/form-command.ts';
import { killCommand } from './commands/kill-command.ts';
import { recoverCommand } from './commands/recover-command.ts';
import { restoreCommand } from './commands/restore-command.ts';
import { scaleCommand } from './commands/scale-command.ts';
import { statusCommand } from './commands/status-command.ts';
import { upCommand } from './commands/up-command.ts';
import { wipeCommand } from './commands/wipe-command.ts';

runCommandLine('A self-organizing etcd for Kubernetes, which you can also try on this machine.', [
  demoCommand(),
  upCommand(),
  statusCommand(),
  scaleCommand(),
  killCommand(),
  wipeCommand(),
  formCommand(),
  backupCommand(),
  restoreCommand(),
  recoverCommand(),
  downCommand(),
  ctlCommand('ctl'),
  agentCommand(),
  operatorCommand(),
  etcdCommand(),
  benchCommand(),
]);
