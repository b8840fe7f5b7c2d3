/** What an operator has done so far, and what it holds: by its own metrics, and by the system's. */
import { setTimeout as delay } from 'node:timers/promises';
import { metricSumIn, quantileIn } from '../harness/metrics.ts';
import { poll } from '../harness/poll.ts';
import { usageOf } from '../harness/process-usage.ts';
import { round } from '../harness/statistics.ts';
import type { OperatorProcess } from './operator-process.ts';

export type OperatorLoad = {
  readonly residentMB: number;
  readonly cpuSeconds: number;
  readonly apiCalls: number;
  readonly callsByVerb: Readonly<Record<string, number>>;
  readonly reconciles: number;
  readonly passMs: { readonly p50: number; readonly p99: number };
};

export type QuietLoad = OperatorLoad & {
  readonly seconds: number;
  readonly callsPerSecond: number;
  readonly cpuPercent: number;
};

const API_CALLS = 'quorate_operator_api_calls_total';
const RECONCILES = 'quorate_operator_reconciles_total';
const DURATIONS = 'quorate_operator_reconcile_duration_seconds';
const VERBS = ['GET', 'POST', 'PATCH', 'PUT', 'DELETE', 'WATCH'];

const CALM_POLL_MS = 500;
/** So long without a call, and nothing is under way any more. */
const CALM_MS = 3_000;
const POLL_MS = 100;

export async function loadOf(operator: OperatorProcess): Promise<OperatorLoad> {
  const text = await operator.metrics();
  const { residentBytes, cpuMs } = usageOf(operator.pid);
  const calls = VERBS.map(
    (verb) => [verb, metricSumIn(text, API_CALLS, new RegExp(`verb="${verb}"`))] as const,
  );
  return {
    residentMB: round(residentBytes / 1_000_000),
    cpuSeconds: cpuMs / 1_000,
    apiCalls: metricSumIn(text, API_CALLS),
    callsByVerb: Object.fromEntries(calls),
    reconciles: metricSumIn(text, RECONCILES),
    passMs: {
      p50: round(quantileIn(text, DURATIONS, 0.5) * 1_000),
      p99: round(quantileIn(text, DURATIONS, 0.99) * 1_000),
    },
  };
}

/** What it does in so many seconds in which nothing happens. */
export async function measureQuiet(
  operator: OperatorProcess,
  seconds: number,
  signal: AbortSignal,
): Promise<QuietLoad> {
  const before = await loadOf(operator);
  await delay(seconds * 1_000, undefined, { signal });
  const after = await loadOf(operator);
  const apiCalls = after.apiCalls - before.apiCalls;
  const cpuSeconds = round(after.cpuSeconds - before.cpuSeconds);
  const calls = Object.entries(after.callsByVerb).map(
    ([verb, total]) => [verb, total - (before.callsByVerb[verb] ?? 0)] as const,
  );
  return {
    ...after,
    seconds,
    apiCalls,
    callsByVerb: Object.fromEntries(calls),
    reconciles: after.reconciles - before.reconciles,
    cpuSeconds,
    callsPerSecond: round(apiCalls / seconds),
    cpuPercent: round((cpuSeconds / seconds) * 100),
  };
}

/** Resolves once it leads. */
export function untilLeading(operator: OperatorProcess, signal: AbortSignal): Promise<void> {
  return untilMetrics(operator, signal, (text) => metricSumIn(text, 'quorate_operator_leading') === 1);
}

/** Resolves once it has made so many reconciles and no cluster waits for one. */
export function untilReconciled(
  operator: OperatorProcess,
  reconciles: number,
  signal: AbortSignal,
): Promise<void> {
  return untilMetrics(
    operator,
    signal,
    (text) =>
      metricSumIn(text, RECONCILES) >= reconciles && metricSumIn(text, 'quorate_operator_queue_depth') === 0,
  );
}

/** No call for a while but those that renew the Lease: Events are written, views are up to date. */
export async function untilCalm(operator: OperatorProcess, signal: AbortSignal): Promise<void> {
  let calls = -1;
  for (let sinceMs = performance.now(); performance.now() - sinceMs < CALM_MS; ) {
    await delay(CALM_POLL_MS, undefined, { signal });
    const now = metricSumIn(await operator.metrics(), API_CALLS, /verb="(?!PUT)/);
    if (now !== calls) {
      calls = now;
      sinceMs = performance.now();
    }
  }
}

async function untilMetrics(
  operator: OperatorProcess,
  signal: AbortSignal,
  holds: (text: string) => boolean,
): Promise<void> {
  await poll(POLL_MS, signal, async () => {
    // The request fails until the operator listens.
    const text = await operator.metrics().catch(() => '');
    return text !== '' && holds(text);
  });
}
