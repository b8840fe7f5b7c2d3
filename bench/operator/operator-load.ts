/** Reads the operator's activity and resource usage from its metrics and from /proc. */
import { setTimeout as delay } from 'node:timers/promises';
import { estimateQuantile, sumMetric } from '../harness/metrics.ts';
import { readProcessUsage } from '../harness/process-usage.ts';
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
  /** Without scrapes of the metrics. */
  readonly cpuPercent: number;
  /** The mean CPU time of a scrape, without the idle load during the scrape. */
  readonly scrapeMs: number;
};

const API_CALLS = 'quorate_operator_api_calls_total';
const RECONCILES = 'quorate_operator_reconciles_total';
const DURATIONS = 'quorate_operator_reconcile_duration_seconds';
const VERBS = ['GET', 'POST', 'PATCH', 'PUT', 'DELETE', 'WATCH'];

/** The operator counts as idle after this time without an API call. */
const IDLE_MS = 3_000;
const POLL_MS_MIN = 100;
/** The pause after a scrape, as a multiple of its duration. Frequent scrapes of many clusters would slow the operator. */
const PAUSE_PER_SCRAPE = 10;
const POLL_MS_MAX = 10_000;
/** /proc counts CPU time in steps of 10 ms, and a single scrape may or may not include a full garbage collection. */
const SCRAPES = 20;

export async function readOperatorLoad(operator: OperatorProcess): Promise<OperatorLoad> {
  const text = await operator.metrics();
  const { residentBytes, cpuMs } = readProcessUsage(operator.pid);
  const calls = VERBS.map(
    (verb) => [verb, sumMetric(text, API_CALLS, new RegExp(`verb="${verb}"`))] as const,
  );
  return {
    residentMB: round(residentBytes / 1_000_000),
    cpuSeconds: cpuMs / 1_000,
    apiCalls: sumMetric(text, API_CALLS),
    callsByVerb: Object.fromEntries(calls),
    reconciles: sumMetric(text, RECONCILES),
    passMs: {
      p50: round(estimateQuantile(text, DURATIONS, 0.5) * 1_000),
      p99: round(estimateQuantile(text, DURATIONS, 0.99) * 1_000),
    },
  };
}

/**
 * Measures the operator for `seconds` while no cluster changes. If it applied objects meanwhile, the measurement is
 * repeated once. This happens if an overloaded API server makes it lose its Lease, after which it applies every object again.
 */
export async function measureQuiet(
  operator: OperatorProcess,
  { quietSeconds, log }: { readonly quietSeconds: number; readonly log: (line: string) => void },
  signal: AbortSignal,
): Promise<QuietLoad> {
  const first = await measurePeriod(operator, quietSeconds, signal);
  if (first.callsByVerb['PATCH'] === 0) {
    return first;
  }

  log(`not idle, so measuring again: ${JSON.stringify(first)}`);
  await waitUntilIdle(operator, signal);
  return measurePeriod(operator, quietSeconds, signal);
}

async function measurePeriod(
  operator: OperatorProcess,
  seconds: number,
  signal: AbortSignal,
): Promise<QuietLoad> {
  const before = await readOperatorLoad(operator);
  await delay(seconds * 1_000, undefined, { signal });
  const idleCpuMs = readProcessUsage(operator.pid).cpuMs;
  const after = await readOperatorLoad(operator);
  const apiCalls = after.apiCalls - before.apiCalls;
  const cpuSeconds = round(idleCpuMs / 1_000 - before.cpuSeconds);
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
    scrapeMs: round(await measureScrapeMs(operator, cpuSeconds / seconds)),
    callsPerSecond: round(apiCalls / seconds),
    cpuPercent: round((cpuSeconds / seconds) * 100),
  };
}

/** `idleShare` is the share of one core that the operator uses without scrapes. */
async function measureScrapeMs(operator: OperatorProcess, idleShare: number): Promise<number> {
  const startedMs = performance.now();
  const before = readProcessUsage(operator.pid).cpuMs;
  for (let scrape = 0; scrape < SCRAPES; scrape++) {
    await operator.metrics();
  }
  const cpuMs = readProcessUsage(operator.pid).cpuMs - before;
  return Math.max(0, cpuMs - idleShare * (performance.now() - startedMs)) / SCRAPES;
}

export function waitUntilLeader(operator: OperatorProcess, signal: AbortSignal): Promise<void> {
  return waitForMetrics(operator, signal, (text) => sumMetric(text, 'quorate_operator_leading') === 1);
}

/** Waits until the operator has completed at least `reconciles` reconciles and its queue is empty. */
export function waitUntilReconciled(
  operator: OperatorProcess,
  reconciles: number,
  signal: AbortSignal,
): Promise<void> {
  return waitForMetrics(
    operator,
    signal,
    (text) =>
      sumMetric(text, RECONCILES) >= reconciles && sumMetric(text, 'quorate_operator_queue_depth') === 0,
  );
}

/** Waits until the only writes are Lease renewals (PUT). By then, Events are written and caches are current. */
export async function waitUntilIdle(operator: OperatorProcess, signal: AbortSignal): Promise<void> {
  let last = { calls: -1, sinceMs: 0 };
  await waitForMetrics(operator, signal, (text) => {
    const calls = sumMetric(text, API_CALLS, /verb="(?!PUT|WATCH|GET)/);
    last = calls === last.calls ? last : { calls, sinceMs: performance.now() };
    return performance.now() - last.sinceMs >= IDLE_MS;
  });
}

async function waitForMetrics(
  operator: OperatorProcess,
  signal: AbortSignal,
  holds: (text: string) => boolean,
): Promise<void> {
  for (;;) {
    const startedMs = performance.now();
    // The request fails until the operator listens.
    const text = await operator.metrics().catch(() => '');
    if (text !== '' && holds(text)) {
      return;
    }
    const pauseMs = Math.min(POLL_MS_MAX, PAUSE_PER_SCRAPE * (performance.now() - startedMs));
    await delay(Math.max(POLL_MS_MIN, pauseMs), undefined, { signal });
  }
}
