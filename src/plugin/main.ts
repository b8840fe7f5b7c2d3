/** The entry point of `kubectl etcd`. kubectl runs this program if it finds `kubectl-etcd` on the PATH. */
import { runCommand, VERSION } from '../runtime/cli/command-line.ts';
import { completeCommand } from './commands/complete-command.ts';
import { ctlCommand } from './commands/root-command.ts';

runCommand(ctlCommand('kubectl etcd').version(VERSION).addCommand(completeCommand()));
