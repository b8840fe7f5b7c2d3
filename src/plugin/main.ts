/** `kubectl etcd`: what kubectl runs when it finds `kubectl-etcd` on the PATH. */
import { runCommand, VERSION } from '../runtime/cli/command-line.ts';
import { completeCommand } from './commands/complete-command.ts';
import { ctlCommand } from './commands/ctl-command.ts';

runCommand(ctlCommand('kubectl etcd').version(VERSION).addCommand(completeCommand()));
