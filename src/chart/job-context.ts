/** What each Job of the chart needs: its settings, and clients for Kubernetes and the members. */

import type { Outcome } from '../adapters/kube/api-call-outcome.ts';
import { failureText, valueOrRetry } from '../adapters/kube/api-call-outcome.ts';
import { createHttpObjectApi } from '../adapters/kube/http-object-client.ts';
import { createHttpTransport } from '../adapters/kube/http-transport.ts';
import type { LiveObject } from '../adapters/kube/kube-object.ts';
import type { ObjectWriter, RecordClient } from '../adapters/kube/object-client-interface.ts';
import { podCredentials } from '../adapters/kube/pod-credentials.ts';
import type { ResourceType } from '../adapters/kube/resource-type.ts';
import type { Environment } from '../jobs/job-runtime/create-job-status-writer.ts';
import { API_ACCESS_PATH } from '../resources/container-paths.ts';
import { pause } from '../runtime/abort-signals.ts';
import type { Logger } from '../runtime/logger.ts';
import type { ChartConfig } from './config.ts';
import { CHART_CONFIG_VARIABLE, parseChartConfig } from './config.ts';

export type ChartContext = {
  readonly config: ChartConfig;
  readonly environment: Environment;
  readonly api: Pick<ObjectWriter, 'apply' | 'remove'> & RecordClient;
  readonly logger: Logger;
};

export function openChartContext(environment: Environment, logger: Logger): ChartContext & AsyncDisposable {
  const config = parseChartConfig(environment[CHART_CONFIG_VARIABLE]);
  const transport = createHttpTransport(podCredentials(API_ACCESS_PATH, environment));
  const api = createHttpObjectApi({ transport, fieldManager: 'quorate-chart' });
  return { config, environment, api, logger, [Symbol.asyncDispose]: () => transport.close() };
}

/** Returns undefined if the object does not exist. @throws Error if that is unknown */
export async function readObject(
  { api, config: { namespace } }: ChartContext,
  type: ResourceType,
  name: string,
  signal: AbortSignal,
): Promise<LiveObject | undefined> {
  return valueOrRetry(`${type.kind} ${name}`, await api.read(type, { namespace, name }, signal));
}

/** @throws Error unless the call succeeded */
export function mustSucceed(what: string, outcome: Outcome<unknown>): void {
  if (outcome.kind !== 'done') {
    throw new Error(`failed to ${what}: ${failureText(outcome)}`);
  }
}

/** `why` is what the step waits for. Without it, the step has made progress and is repeated immediately. */
export type Progress = { readonly kind: 'done' } | { readonly kind: 'again'; readonly why?: string };

const POLL_MS = 1_000;
/** After a minute, a wait is probably for the user. */
const SLOW_POLL_MS = 5_000;
const SLOW_AFTER_MS = 60_000;

/** Repeats `step` until it is done, and logs each new reason for waiting. The Job's deadline limits the total time. */
export async function repeatUntilDone(
  logger: Logger,
  step: () => Promise<Progress>,
  signal: AbortSignal,
): Promise<void> {
  let last = { why: '', sinceMs: 0 };
  for (let progress = await step(); progress.kind !== 'done'; progress = await step()) {
    const { why } = progress;
    if (why !== undefined && why !== last.why) {
      logger.info(why);
      last = { why, sinceMs: performance.now() };
    }
    if (why !== undefined) {
      await pause(performance.now() - last.sinceMs < SLOW_AFTER_MS ? POLL_MS : SLOW_POLL_MS, signal);
    }
    signal.throwIfAborted();
  }
}
