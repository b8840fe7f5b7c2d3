import { Argument, Command, Option } from 'commander';
import { outputOption } from '../../runtime/terminal/output-option.ts';
import type { ControlRequest } from '../local/control-protocol.ts';
import type { KillArguments } from './run-kill.ts';
import { stateOption } from './state-folder.ts';

const HELP = `
Simulates a crash. Select the member by its role (leader or follower), its ordinal, or its name, such as demo-2.
The process is restarted as a kubelet would do it: immediately the first time, then after 10 s, 20 s, and so on.

Examples:
  quorate kill leader
  quorate kill 2 agent
  quorate kill follower --signal STOP    # to resume it, send --signal CONT to the same ordinal

Exit status: 0 if the signal was sent, 1 if it was not, 2 for a usage error.`;

type KillRequest = Extract<ControlRequest, { readonly command: 'kill' }>;

/** Defines `quorate kill`, which simulates a crash of one process in a local cluster. */
export function killCommand(): Command {
  return new Command('kill')
    .description('kill the etcd or agent process of a member of the local cluster')
    .argument('<member>', 'leader, follower, an ordinal, or a member name')
    .addArgument(new Argument('[process]', 'the process to kill').choices(['etcd', 'agent']).default('etcd'))
    .addOption(
      new Option('--signal <name>', 'the signal to send')
        .choices(['KILL', 'TERM', 'STOP', 'CONT', 'INT', 'HUP', 'QUIT'])
        .default('KILL'),
    )
    .addOption(stateOption())
    .addOption(outputOption())
    .addHelpText('after', HELP)
    .action(
      async (
        member: string,
        container: KillRequest['container'],
        options: KillArguments,
        command: Command,
      ) => {
        const { runKill } = await import('./run-kill.ts');
        process.exitCode = await runKill(member, container, options, command);
      },
    );
}
