import type { Command } from 'commander';
import { ORDINAL_MAX, ordinalOfPodName } from '../../model/member-names-and-urls.ts';
import { EXIT } from '../../runtime/cli/exit-code.ts';
import { interruptible } from '../../runtime/terminal/abort-on-interrupt.ts';
import type { OutputFormat } from '../../runtime/terminal/output-option.ts';
import { printResult } from '../../runtime/terminal/print-result.ts';
import { fetchSnapshot, sendCommand } from '../local/control-client.ts';
import { stateFolderOf } from './state-folder.ts';

export type FormArguments = {
  readonly state?: string;
  readonly without: readonly string[];
  readonly output: OutputFormat;
};

/**
 * Implements `quorate form` and returns the exit code.
 * @throws LocalClusterError the same errors as `sendCommand`
 */
export function runForm(options: FormArguments, command: Command): Promise<number> {
  const folder = stateFolderOf(options.state, process.env);
  return interruptible(async (signal) => {
    const { name } = await fetchSnapshot(folder, signal);
    const ordinals = options.without.map((member) => parseOrdinal(member, name, command));
    await sendCommand(folder, { command: 'form', without: ordinals }, signal);
    const without = ordinals.map((ordinal) => `${name}-${ordinal}`);
    const text = `The cluster can now form without waiting for ${without.join(', ')}. If the cluster has already formed, nothing changes.\n`;
    printResult(options.output, { without }, text);
    return EXIT.ok;
  });
}

function parseOrdinal(member: string, cluster: string, command: Command): number {
  const ordinal = ordinalOfPodName(cluster, /^[0-9]$/.test(member) ? `${cluster}-${member}` : member);
  return (
    ordinal ??
    command.error(
      `"${member}" is not a valid member; specify an ordinal from 0 to ${ORDINAL_MAX}, or a name such as ${cluster}-2.`,
      { exitCode: EXIT.usage },
    )
  );
}
