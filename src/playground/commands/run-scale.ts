import { EXIT } from '../../runtime/cli/exit-code.ts';
import { interruptible } from '../../runtime/terminal/abort-on-interrupt.ts';
import type { OutputFormat } from '../../runtime/terminal/output-option.ts';
import { printResult } from '../../runtime/terminal/print-result.ts';
import { fetchSnapshot, sendCommand } from '../local/control-client.ts';
import { stateFlagOf, stateFolderOf } from './state-folder.ts';
import { statusReportOf } from './status-report.ts';
import { waitForMembers, waitTimeoutText } from './wait-for-members.ts';

export type ScaleArguments = {
  readonly state?: string;
  readonly wait: boolean;
  readonly output: OutputFormat;
};

/**
 * Implements `quorate scale` and returns the exit code.
 * @throws LocalClusterError the same errors as `sendCommand`
 */
export function runScale(replicas: number, options: ScaleArguments): Promise<number> {
  const folder = stateFolderOf(options.state, process.env);
  return interruptible(async (signal) => {
    const before = await fetchSnapshot(folder, signal);
    const startedMs = performance.now();
    await sendCommand(folder, { command: 'scale', replicas }, signal);
    const result = { replicasBefore: before.replicas, replicas };
    if (!options.wait) {
      printResult(
        options.output,
        result,
        `Changed the desired size from ${before.replicas} to ${replicas}.\n`,
      );
      return EXIT.ok;
    }
    const waited = await waitForMembers(folder, signal);
    if (waited.kind === 'timed-out') {
      process.stderr.write(
        `quorate scale: ${waitTimeoutText(waited, `quorate status${stateFlagOf(options.state)}`)}`,
      );
      return EXIT.failure;
    }
    const seconds = Math.round(performance.now() - startedMs) / 1000;
    const text = `Scaled from ${before.replicas} to ${replicas} in ${seconds.toFixed(1)} s.\n`;
    printResult(options.output, { ...result, seconds, status: statusReportOf(waited.snapshot) }, text);
    return EXIT.ok;
  });
}
