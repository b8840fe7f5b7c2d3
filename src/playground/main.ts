/**
 * The `quorate` command for a user's machine: the product's commands, the local cluster commands and `kubectl etcd`.
 */
import { benchCommand } from '../../bench/local/bench-command.ts';
import { agentCommand } from '../agent/command.ts';
import { operatorCommand } from '../operator/command.ts';
import { ctlCommand } from '../plugin/commands/root-command.ts';
import { runCommandLine } from '../runtime/cli/command-line.ts';
import {
  backupCommand,
  demoCommand,
  downCommand,
  formCommand,
  killCommand,
  recoverCommand,
  restoreCommand,
  scaleCommand,
  statusCommand,
  upCommand,
  wipeCommand,
} from './commands/command-definitions.ts';
import { etcdCommand } from './commands/etcd-command.ts';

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
