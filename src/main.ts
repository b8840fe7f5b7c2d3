/** The entry point for everything that runs in Pods. */
import { agentCommand } from './agent/command.ts';
import { operatorCommand } from './operator/command.ts';
import { runCommandLine } from './runtime/cli/command-line.ts';

runCommandLine('Self-organizing etcd for Kubernetes.', [agentCommand(), operatorCommand()]);
