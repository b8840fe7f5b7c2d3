/** Runs a benchmark as a command: handles signals, cleans up, prints the report and selects the exit status. */
import { availableParallelism, loadavg } from 'node:os';
import type { Command } from 'commander';
import { writeReport } from '../../src/playground/commands/write-demo-report-file.ts';
import { exitOnSignals } from '../../src/playground/local/exit-on-signals.ts';
import { EXIT } from '../../src/runtime/cli/exit-code.ts';
import { pathOf } from '../../src/runtime/cli/usage-errors.ts';
import { errorText } from '../../src/runtime/error-text.ts';
import { type Paint, paintFor } from '../../src/runtime/terminal/text-colors.ts';
import { STDOUT } from './options.ts';
import { round } from './statistics.ts';

export type BenchContext = {
  /** Aborted if the benchmark is interrupted. */
  readonly signal: AbortSignal;
  /** Prints one line of progress. */
  readonly log: (line: string) => void;
  /** Disposed when the benchmark finishes, fails or is interrupted. */
  readonly cleanup: AsyncDisposableStack;
};

type BenchResult = {
  /** The report that `--json` writes. `problems` are not added to it. */
  readonly json?: unknown;
  /** Returns the report as text that ends with a newline. */
  readonly render: (paint: Paint) => string;
  /** The measurements that failed. A missed target is not a failure. */
  readonly problems: readonly string[];
};

type Benchmark = (context: BenchContext) => Promise<BenchResult>;

/**
 * Runs `benchmark` for the parsed `command` and returns the exit status. After a signal, this function does not
 * return: it aborts the benchmark, cleans up and exits the process with 128 plus the signal number.
 */
export async function runBenchmark(command: Command, benchmark: Benchmark): Promise<number> {
  const stop = new AbortController();
  const running = measureAndReport(benchmark, command.opts<{ json?: string }>().json, stop.signal);
  const removeHandlers = exitOnSignals(async () => {
    stop.abort();
    await running.catch(() => undefined);
  });
  try {
    return await running;
  } catch (error) {
    if (stop.signal.aborted) {
      // Leave the exit status to `exitOnSignals`.
      return await new Promise<never>(() => undefined);
    }
    process.stderr.write(`${pathOf(command)}: ${errorText(error)}\n`);
    return EXIT.failure;
  } finally {
    removeHandlers();
  }
}

async function measureAndReport(
  benchmark: Benchmark,
  jsonPath: string | undefined,
  signal: AbortSignal,
): Promise<number> {
  await using cleanup = new AsyncDisposableStack();
  const log = (line: string): void => void process.stderr.write(`${line}\n`);
  const { json, render, problems } = await benchmark({ signal, log, cleanup });
  signal.throwIfAborted();
  const stream = jsonPath === STDOUT ? process.stderr : process.stdout;
  stream.write(render(paintFor(stream, process.env)));
  const text = `${JSON.stringify(json, null, 2)}\n`;
  if (jsonPath === STDOUT) {
    process.stdout.write(text);
  } else if (jsonPath !== undefined) {
    writeReport(jsonPath, text);
  }
  return problems.length === 0 ? EXIT.ok : EXIT.failure;
}

/** The number of CPUs, and the one-minute load average before and after the benchmark. */
export type Machine = {
  readonly processors: number;
  readonly loadBefore: number;
  readonly loadAfter: number;
};

/** Reads the load average now. The returned function reads it again and returns both values. */
export function trackMachineLoad(): () => Machine {
  const readLoad = (): number => round(loadavg()[0] ?? 0);
  const loadBefore = readLoad();
  return () => ({ processors: availableParallelism(), loadBefore, loadAfter: readLoad() });
}
