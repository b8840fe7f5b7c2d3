/**
 * The `quorate` command for a user's machine: the product's commands, the local cluster commands and `kubectl etcd`.
 */

import { benchCommand } from '../../bench/local/bench-command.ts';
import { agentCommand } from '../agent/command.ts';
import { operatorCommand } from '../operator/command.ts';
import { ctlCommand } from '../plugin/commands/root-command.ts';
import { runCommandLine } from '../runtime/cli/command-line.ts';
import { etcdCommand, localClusterCommands } from './commands/command-definitions.ts';

runCommandLine('A self-organizing etcd for Kubernetes, which you can also try on this machine.', [
  ...localClusterCommands(),
  ctlCommand('ctl'),
  agentCommand(),
  operatorCommand(),
  etcdCommand(),
  benchCommand(),
]);
