import { pause } from '../../runtime/abort-signals.ts';
import { EXIT } from '../../runtime/cli/exit-code.ts';
import { errorText } from '../../runtime/error-text.ts';
import { interruptible } from '../../runtime/terminal/abort-on-interrupt.ts';
import { LiveScreen } from '../../runtime/terminal/live-screen.ts';
import type { OutputFormat } from '../../runtime/terminal/output-option.ts';
import { printResult } from '../../runtime/terminal/print-result.ts';
import { paintFor } from '../../runtime/terminal/text-colors.ts';
import type { ClusterSnapshot } from '../local/cluster-status-types.ts';
import { snapshotUnsupervised } from '../local/collect-status-without-supervisor.ts';
import { fetchSnapshot } from '../local/control-client.ts';
import { LocalClusterError } from '../local/local-cluster-error.ts';
import { stateFlagOf, stateFolderOf } from './state-folder.ts';
import { type StatusReport, statusReportOf } from './status-report.ts';
import { renderStatus } from './status-table.ts';

export type StatusArguments = {
  readonly state?: string;
  readonly watch: boolean;
  readonly json: boolean;
  readonly output: OutputFormat;
};

const WATCH_MS = 1_000;

/**
 * Implements `quorate status` and returns the exit code.
 * @throws LocalClusterError the same errors as `fetchSnapshot`
 */
export function runStatus(options: StatusArguments): Promise<number> {
  const folder = stateFolderOf(options.state, process.env);
  const paint = paintFor(process.stdout, process.env);
  const textOf = (report: StatusReport): string => renderStatus(report, paint, stateFlagOf(options.state));
  return interruptible(async (signal) => {
    if (options.watch) {
      await watch(async () => textOf(statusReportOf(await loadSnapshot(folder, signal))), signal);
      return EXIT.ok;
    }
    const report = statusReportOf(await loadSnapshot(folder, signal));
    printResult(options.json ? 'json' : options.output, report, textOf(report));
    return report.isUnsupervised ? EXIT.failure : EXIT.ok;
  });
}

/** Fetches a snapshot from the supervisor. If the supervisor has died, inspects the orphaned processes directly. */
async function loadSnapshot(folder: string, signal: AbortSignal): Promise<ClusterSnapshot> {
  try {
    return await fetchSnapshot(folder, signal);
  } catch (error) {
    const isGone = error instanceof LocalClusterError && error.code === 'SUPERVISOR_GONE';
    const unsupervised = isGone ? await snapshotUnsupervised(folder, signal) : undefined;
    if (unsupervised === undefined) {
      throw error;
    }
    return unsupervised;
  }
}

/**
 * Shows the status repeatedly: in place on a terminal, and appended otherwise. Errors are shown but do not end the
 * loop, because a stopped cluster may be started again.
 */
async function watch(render: () => Promise<string>, signal: AbortSignal): Promise<void> {
  const screen = process.stdout.isTTY ? new LiveScreen(process.stdout) : undefined;
  screen?.open();
  try {
    while (!signal.aborted) {
      const text = await render().catch((error: unknown) => `${errorText(error)}\n`);
      if (screen === undefined) {
        process.stdout.write(text);
      } else {
        screen.draw(linesFor(text, screen.space.rows));
      }
      await pause(WATCH_MS, signal);
    }
  } finally {
    screen?.close();
  }
}

/** Returns exactly one line for each terminal row, so that the previous content is erased. */
function linesFor(text: string, rows: number): readonly string[] {
  const lines = text.split('\n');
  return Array.from({ length: rows }, (_, row) => lines[row] ?? '');
}
