/** The product: what runs in Pods. What people play with on their machine starts at `playground/main.ts`. */
import { agentCommand } from './agent/command.ts';
import { operatorCommand } from './operator/command.ts';
import { runCommandLine } from './runtime/cli/command-line.ts';

runCommandLine('An etcd that organises itself on Kubernetes.', [agentCommand(), operatorCommand()]);
