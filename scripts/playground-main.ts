/**
 * The `quorate` command for a user's machine: the product's commands, the local cluster, the benchmark and `kubectl etcd`.
 */

import { benchCommand } from '../bench/local/bench-command.ts';
import { agentCommand } from '../src/agent/command.ts';
import { operatorCommand } from '../src/operator/command.ts';
import { etcdCommand, localClusterCommands } from '../src/playground/commands/command-definitions.ts';
import { rootCommand } from '../src/plugin/commands/root-command.ts';
import { runCommandLine } from '../src/runtime/cli/command-line.ts';

runCommandLine('A self-organizing etcd for Kubernetes, which you can also try on this machine.', [
  ...localClusterCommands(),
  rootCommand('ctl'),
  agentCommand(),
  operatorCommand(),
  etcdCommand(),
  benchCommand(),
]);
