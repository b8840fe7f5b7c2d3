import { pause } from '../../runtime/abort.ts';
import { EXIT } from '../../runtime/cli/exit-code.ts';
import { errorText } from '../../runtime/error-text.ts';
import { interruptible } from '../../runtime/terminal/interruptible.ts';
import { LiveScreen } from '../../runtime/terminal/live-screen.ts';
import type { OutputFormat } from '../../runtime/terminal/output-option.ts';
import { paintFor } from '../../runtime/terminal/paint.ts';
import { printResult } from '../../runtime/terminal/print-result.ts';
import type { ClusterSnapshot } from '../local/cluster-snapshot.ts';
import { fetchSnapshot } from '../local/control-client.ts';
import { LocalClusterError } from '../local/local-cluster-error.ts';
import { lookAtUnsupervised } from '../local/unsupervised.ts';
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
 * What `quorate status` does; gives the exit code.
 *
 * @throws LocalClusterError as `fetchSnapshot`
 */
export function runStatus(options: StatusArguments): Promise<number> {
  const folder = stateFolderOf(options.state, process.env);
  const paint = paintFor(process.stdout, process.env);
  const textOf = (report: StatusReport): string => renderStatus(report, paint, stateFlagOf(options.state));
  return interruptible(async (signal) => {
    if (options.watch) {
      await watch(async () => textOf(statusReportOf(await lookAt(folder, signal))), signal);
      return EXIT.ok;
    }
    const report = statusReportOf(await lookAt(folder, signal));
    printResult(options.json ? 'json' : options.output, report, textOf(report));
    return report.isUnsupervised ? EXIT.failure : EXIT.ok;
  });
}

/** The word of the supervisor, or, where it has died and its processes have not, what they say themselves. */
async function lookAt(folder: string, signal: AbortSignal): Promise<ClusterSnapshot> {
  try {
    return await fetchSnapshot(folder, signal);
  } catch (error) {
    const isGone = error instanceof LocalClusterError && error.code === 'SUPERVISOR_GONE';
    const left = isGone ? await lookAtUnsupervised(folder, signal) : undefined;
    if (left === undefined) {
      throw error;
    }
    return left;
  }
}

/** In place on a terminal, one after another elsewhere; a cluster that is not there now may come back. */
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

/** As many lines as the terminal has, so that what was there before is erased. */
function linesFor(text: string, rows: number): readonly string[] {
  const lines = text.split('\n');
  return Array.from({ length: rows }, (_, row) => lines[row] ?? '');
}
