/** Repeats a measurement on several sides, such as quorate and its baseline, in turn. */
import type { BenchContext } from './runner.ts';
import { type Sample, sampleOnce } from './sample.ts';

export type RunContext = Pick<BenchContext, 'signal' | 'log'> & {
  /** The number of runs of each side. */
  readonly runs: number;
  readonly reportFailure: (problem: string) => void;
};

/** One of the things that are compared. */
export type Side<T> = { readonly label: string; readonly run: (signal: AbortSignal) => Promise<Sample<T>> };

type SeriesOptions<K extends string, T> = {
  readonly name: string;
  /** The sides, in the order in which they run. */
  readonly sides: Readonly<Record<K, Side<T>>>;
  /** Reverses that order in every second run. */
  readonly swapsOrder?: boolean;
  /** Called once per run, before the first side. */
  readonly prepare?: (signal: AbortSignal) => Promise<unknown>;
  /** Formats a result for the progress line. */
  readonly format?: (value: T) => string;
};

/** The samples of each side, in the order of the runs. */
export type SamplesBySide<K extends string, T> = Readonly<Record<K, readonly Sample<T>[]>>;

type Series<K extends string, T> = {
  readonly samples: SamplesBySide<K, T>;
  readonly runOnce: (context: RunContext, run: number) => Promise<void>;
};

/** Returns a side that records an error of `measure` as a failed sample. See `sampleOnce`. */
export function side<T>(
  label: string,
  timeoutMs: number,
  measure: (signal: AbortSignal) => Promise<T>,
): Side<T> {
  return { label, run: (signal) => sampleOnce(measure, timeoutMs, signal) };
}

/** Creates a series without running it, so that `runRounds` can interleave several series. */
export function createSeries<K extends string, T>(options: SeriesOptions<K, T>): Series<K, T> {
  const { name, sides, swapsOrder = false, prepare, format = () => 'done' } = options;
  const keys = Object.keys(sides) as K[];
  const samples = Object.fromEntries(keys.map((key) => [key, [] as Sample<T>[]])) as Record<K, Sample<T>[]>;
  return {
    samples,
    runOnce: async ({ signal, log, runs, reportFailure }, run) => {
      await prepare?.(signal);
      const results: string[] = [];
      for (const key of swapsOrder && run % 2 === 0 ? keys.toReversed() : keys) {
        signal.throwIfAborted();
        const { label } = sides[key];
        const sample = await sides[key].run(signal);
        samples[key].push(sample);
        if (sample.kind === 'failed') {
          reportFailure(`${name}, ${label}: ${sample.why}`);
        }
        results.push(
          `${label} ${sample.kind === 'failed' ? `FAILED (${sample.why})` : format(sample.value)}`,
        );
      }
      log(`${name} ${run}/${runs}: ${results.join(', ')}`);
    },
  };
}

/** Runs each series once per round. Because the sides take turns, a change in machine load affects all of them. */
export async function runRounds(
  context: RunContext,
  series: readonly Pick<Series<string, unknown>, 'runOnce'>[],
): Promise<void> {
  for (let run = 1; run <= context.runs; run++) {
    for (const each of series) {
      await each.runOnce(context, run);
    }
  }
}

/** Runs a single series and returns its samples. */
export async function runSeries<K extends string, T>(
  context: RunContext,
  options: SeriesOptions<K, T>,
): Promise<SamplesBySide<K, T>> {
  const series = createSeries(options);
  await runRounds(context, [series]);
  return series.samples;
}
