import type { Command } from 'commander';
import * as v from 'valibot';
import { EXIT } from '../../runtime/cli/exit-code.ts';
import { interruptible } from '../../runtime/terminal/abort-on-interrupt.ts';
import type { OutputFormat } from '../../runtime/terminal/output-option.ts';
import { printResult } from '../../runtime/terminal/print-result.ts';
import { fetchSnapshot, sendCommand } from '../local/control-client.ts';
import { KILL_SIGNALS } from '../local/control-protocol.ts';
import { LocalClusterError } from '../local/local-cluster-error.ts';
import { checkMemberArgument, resolveMemberArgument } from './member-argument.ts';
import { stateFolderOf } from './state-folder.ts';

export type KillArguments = {
  readonly state?: string;
  readonly signal: string;
  readonly output: OutputFormat;
};

const answerSchema = v.object({ pid: v.number() });

/**
 * Implements `quorate kill` and returns the exit code.
 * @throws LocalClusterError `ORDINAL_INVALID` and the errors of `sendCommand`
 */
export function runKill(
  member: string,
  container: 'etcd' | 'agent',
  options: KillArguments,
  command: Command,
): Promise<number> {
  checkMemberArgument(member, command);
  const folder = stateFolderOf(options.state, process.env);
  const signalName = KILL_SIGNALS.find((name) => name === `SIG${options.signal}`) ?? 'SIGKILL';
  return interruptible(async (signal) => {
    const { ordinal, name } = await resolveMemberArgument(
      member,
      await fetchSnapshot(folder, signal),
      signal,
    );
    const answer = v.safeParse(
      answerSchema,
      await sendCommand(folder, { command: 'kill', ordinal, container, signal: signalName }, signal),
    );
    if (!answer.success) {
      throw new LocalClusterError(
        'CONTROL_FAILED',
        `the supervisor of the cluster in ${folder} did not report which process it signaled`,
      );
    }
    const { pid } = answer.output;
    const text = `${name}: sent ${signalName} to ${container} (process ${pid})\n`;
    printResult(options.output, { name, ordinal, container, signal: signalName, pid }, text);
    return EXIT.ok;
  });
}
