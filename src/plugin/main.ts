/** The entry point of `kubectl etcd`. kubectl runs this program if it finds `kubectl-etcd` on the PATH. */
import { runCommand, VERSION } from '../runtime/cli/command-line.ts';
import { completeCommand } from './commands/complete-command.ts';
import { rootCommand } from './commands/root-command.ts';

runCommand(rootCommand('kubectl etcd').version(VERSION).addCommand(completeCommand()));
