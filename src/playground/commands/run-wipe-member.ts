import type { Command } from 'commander';
import { EXIT } from '../../runtime/cli/exit-code.ts';
import { interruptible } from '../../runtime/terminal/abort-on-interrupt.ts';
import type { OutputFormat } from '../../runtime/terminal/output-option.ts';
import { printResult } from '../../runtime/terminal/print-result.ts';
import { fetchSnapshot, sendCommand } from '../local/control-client.ts';
import { checkMemberArgument, resolveMemberArgument } from './member-argument.ts';
import { stateFolderOf } from './state-folder.ts';

export type WipeArguments = { readonly state?: string; readonly output: OutputFormat };

/**
 * Implements `quorate wipe` and returns the exit code.
 * @throws LocalClusterError `ORDINAL_INVALID` and the errors of `sendCommand`
 */
export function runWipe(member: string, options: WipeArguments, command: Command): Promise<number> {
  checkMemberArgument(member, command);
  const folder = stateFolderOf(options.state, process.env);
  return interruptible(async (signal) => {
    const { ordinal, name, volume } = await resolveMemberArgument(
      member,
      await fetchSnapshot(folder, signal),
      signal,
    );
    await sendCommand(folder, { command: 'wipe', ordinal }, signal);
    printResult(options.output, { name, ordinal, volume }, `${name}: wiped the volume ${volume}\n`);
    return EXIT.ok;
  });
}
