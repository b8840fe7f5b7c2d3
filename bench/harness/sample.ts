/** A sample is the result of one run: a value, or the reason why the run failed. Failed runs are always reported. */
import { signalWithTimeout } from '../../src/runtime/abort-signals.ts';
import { errorText } from '../../src/runtime/error-text.ts';

export type Sample<T> =
  | { readonly kind: 'measured'; readonly value: T }
  | { readonly kind: 'failed'; readonly why: string };

/** Returns a successful sample for each value. */
export function samplesOf<T>(values: readonly T[]): readonly Sample<T>[] {
  return values.map((value) => ({ kind: 'measured', value }));
}

/** Applies `select` to each successful sample. Failed samples are unchanged. */
export function mapSamples<T, U>(
  samples: readonly Sample<T>[],
  select: (value: T) => U,
): readonly Sample<U>[] {
  return samples.map((sample) =>
    sample.kind === 'measured' ? { kind: 'measured', value: select(sample.value) } : sample,
  );
}

/** Returns the values of the successful runs, in order. */
export function measuredValues<T>(samples: readonly Sample<T>[]): readonly T[] {
  return samples.flatMap((sample) => (sample.kind === 'measured' ? [sample.value] : []));
}

/** Returns the reasons of the failed runs, in order. */
export function failureReasons(samples: readonly Sample<unknown>[]): readonly string[] {
  return samples.flatMap((sample) => (sample.kind === 'failed' ? [sample.why] : []));
}

/**
 * Calls `measure` once, and returns its result or its error as a sample. The signal that `measure` receives is aborted
 * after `timeoutMs`, and `measure` is responsible for stopping then.
 *
 * @throws the abort reason if `signal` is aborted
 */
export async function sampleOnce<T>(
  measure: (signal: AbortSignal) => Promise<T>,
  timeoutMs: number,
  signal: AbortSignal,
): Promise<Sample<T>> {
  const limitedSignal = signalWithTimeout(signal, timeoutMs);
  try {
    return { kind: 'measured', value: await measure(limitedSignal) };
  } catch (error) {
    signal.throwIfAborted();
    const timeoutPrefix = limitedSignal.aborted ? `timed out after ${timeoutMs / 1000} s: ` : '';
    return { kind: 'failed', why: `${timeoutPrefix}${errorText(error)}` };
  }
}
