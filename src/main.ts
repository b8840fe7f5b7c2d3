/** The entry point for everything that runs in Pods. The playground's entry point is `playground/main.ts`. */
import { agentCommand } from './agent/command.ts';
import { operatorCommand } from './operator/command.ts';
import { runCommandLine } from './runtime/cli/command-line.ts';

runCommandLine('Self-organizing etcd for Kubernetes.', [agentCommand(), operatorCommand()]);
