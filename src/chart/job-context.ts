/** What each Job of the chart needs: its settings, and clients for Kubernetes and the members. */

import { isDeepStrictEqual } from 'node:util';
import { failureText, type Outcome, valueOrRetry } from '../adapters/kube/api-call-outcome.ts';
import { dataIn } from '../adapters/kube/kube-object.ts';
import type { KubeObject, LiveObject, Secret } from '../adapters/kube/kubernetes-models.ts';
import type {
  ObjectDryRunner,
  ObjectReader,
  ObjectWriter,
  RecordClient,
} from '../adapters/kube/object-client-interface.ts';
import type { ResourceType } from '../adapters/kube/resource-type.ts';
import { pairOf } from '../cluster/tls-secrets.ts';
import { type JobEnvironment, openJobApi } from '../jobs/job-runtime/status-writer.ts';
import { SECRET } from '../resources/kubernetes-resource-kinds.ts';
import { CLUSTER_LABEL } from '../resources/labels.ts';
import { pause } from '../runtime/abort-signals.ts';
import { createHttpClient, type HttpClient } from '../runtime/http-client.ts';
import type { Logger } from '../runtime/logger.ts';
import { TLS_FILES, type TlsMaterial } from '../runtime/tls-material.ts';
import {
  CHART_CONFIG_VARIABLE,
  type ChartConfig,
  ChartError,
  chartNamesOf,
  parseChartConfig,
} from './config.ts';

export const FIELD_MANAGER = 'quorate-chart';

export type ChartContext = {
  readonly config: ChartConfig;
  readonly environment: JobEnvironment;
  readonly api: Pick<ObjectWriter, 'apply' | 'remove'> &
    ObjectDryRunner &
    Pick<ObjectReader, 'list'> &
    RecordClient;
  /** The client for the agents and the peer ports. */
  readonly http: HttpClient;
  /** Loads the agents' certificate, which `http` then presents. Its Secret may be created or replaced after the Job has started. */
  readonly loadIdentity: (signal: AbortSignal) => Promise<TlsMaterial | undefined>;
  /** The wall clock. */
  readonly nowMs: () => number;
  readonly logger: Logger;
};

export function openChartContext(
  environment: JobEnvironment,
  logger: Logger,
): ChartContext & AsyncDisposable {
  const config = parseChartConfig(environment[CHART_CONFIG_VARIABLE]);
  const connection = openJobApi(environment);
  const api = connection.apiOf(FIELD_MANAGER);
  let identity: TlsMaterial | undefined;
  const http = createHttpClient({ identity: () => identity });
  return {
    config,
    environment,
    api,
    http,
    logger,
    nowMs: Date.now,
    loadIdentity: async (signal) => {
      const name = chartNamesOf(config.name).agentSecret;
      const current = materialOf(await readObject({ api, config }, SECRET, name, signal)) ?? identity;
      // Another object would close the open connections.
      identity = isDeepStrictEqual(current, identity) ? identity : current;
      return identity;
    },
    [Symbol.asyncDispose]: async () => {
      await Promise.all([connection[Symbol.asyncDispose](), http.close()]);
    },
  };
}

function materialOf(secret: LiveObject<Secret> | undefined): TlsMaterial | undefined {
  const pair = pairOf(secret);
  return secret && pair && { ...pair, ca: dataIn(secret).get(TLS_FILES.ca) ?? '' };
}

/** Returns undefined if the object does not exist. @throws Error if that is unknown */
export async function readObject<T extends KubeObject>(
  { api, config: { namespace } }: Pick<ChartContext, 'api' | 'config'>,
  type: ResourceType<T>,
  name: string,
  signal: AbortSignal,
): Promise<LiveObject<T> | undefined> {
  return valueOrRetry(`${type.kind} ${name}`, await api.read(type, { namespace, name }, signal));
}

/** @throws Error unless the call succeeded */
export function mustSucceed(what: string, outcome: Outcome<unknown>): void {
  if (outcome.kind !== 'done') {
    throw new Error(`failed to ${what}: ${failureText(outcome)}`);
  }
}

/** `why` is what the step waits for. Without it, the step has made progress and is repeated immediately. */
export type JobStepResult = { readonly kind: 'done' } | { readonly kind: 'again'; readonly why?: string };

export type JobStep = (signal: AbortSignal) => Promise<JobStepResult>;

const POLL_MS = 1_000;
/** After a minute, a wait is probably for the user. */
const SLOW_POLL_MS = 5_000;
const SLOW_AFTER_MS = 60_000;

/** Repeats `step` until it is done, and logs each new reason for waiting. The Job's deadline limits the total time. */
export async function repeatUntilDone(logger: Logger, step: JobStep, signal: AbortSignal): Promise<void> {
  let last = { why: '', sinceMs: 0 };
  for (let progress = await step(signal); progress.kind !== 'done'; progress = await step(signal)) {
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

/** With `create`, a Secret that exists is left as it is. */
export type WriteMode = 'create' | 'update';

/** Reads a Secret that belongs to the release, but is not among its rendered objects. */
export async function readOwnSecret(
  context: ChartContext,
  name: string,
  signal: AbortSignal,
): Promise<LiveObject<Secret> | undefined> {
  const secret = await readObject(context, SECRET, name, signal);
  if (secret !== undefined && secret.metadata.labels?.[CLUSTER_LABEL] !== context.config.name) {
    throw new ChartError(
      `The chart needs the name of the Secret ${name}, which belongs to another owner. Rename that Secret, or set fullnameOverride.`,
    );
  }
  return secret;
}

export async function storeSecret(
  { api }: ChartContext,
  before: LiveObject<Secret> | undefined,
  secret: Secret,
  signal: AbortSignal,
  mode: WriteMode = 'update',
): Promise<void> {
  const what = `write Secret ${secret.metadata.name}`;
  if (before === undefined) {
    mustSucceed(what, await api.create(SECRET, secret, signal));
    return;
  }
  const labels = { ...before.metadata.labels, ...secret.metadata.labels };
  const annotations = { ...before.metadata.annotations, ...secret.metadata.annotations };
  const after = { ...before, metadata: { ...before.metadata, labels, annotations }, data: secret.data };
  if (mode === 'update' && !isDeepStrictEqual({ data: {}, ...before }, after)) {
    mustSucceed(what, await api.update(SECRET, after, signal));
  }
}
