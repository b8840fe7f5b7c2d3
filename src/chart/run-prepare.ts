/** The hook that runs before each install, upgrade and rollback. If it fails, Helm does not change the release. */

import type { PeerHttp } from '../adapters/etcd/peer-http.ts';
import { createPeerHttp } from '../adapters/etcd/peer-http.ts';
import type { Environment } from '../jobs/job-runtime/create-job-status-writer.ts';
import { readChartAnnotation } from '../resources/chart-annotation.ts';
import { isPlain } from '../resources/tls-mode.ts';
import { createHttpClient } from '../runtime/http-client.ts';
import type { Logger } from '../runtime/logger.ts';
import type { Refusal } from './check-change.ts';
import { checkChange } from './check-change.ts';
import { ChartError } from './config.ts';
import type { ChartContext, Progress } from './job-context.ts';
import { openChartContext, repeatUntilDone } from './job-context.ts';
import { readHealthyState } from './last-healthy-state.ts';
import { observeRelease, recordDataOf } from './observe-release.ts';
import { checkOldStatefulSet, handOverPods, surveyOldCluster } from './switch-from-bitnami.ts';
import { writeSecrets } from './write-secrets.ts';

/** Shorter than Helm's default timeout of five minutes, so that Helm shows the reason. */
const WAIT_MS_MAX = 2 * 60_000;

export async function runPrepare(
  environment: Environment,
  logger: Logger,
  signal: AbortSignal,
): Promise<void> {
  await using context = openChartContext(environment, logger);
  const http = createHttpClient();
  await using _http = { [Symbol.asyncDispose]: () => http.close() };
  const startedMs = performance.now();
  const step = async (): Promise<Progress> => {
    const refusal = await prepare(context, createPeerHttp(http), signal);
    if (refusal !== undefined && (refusal.isFinal || performance.now() - startedMs > WAIT_MS_MAX)) {
      throw new ChartError(refusal.message);
    }
    return refusal === undefined ? { kind: 'done' } : { kind: 'again', why: refusal.message };
  };
  await repeatUntilDone(logger, step, signal);
  logger.info('The change is safe, and the Secrets are up to date.');
}

async function prepare(
  context: ChartContext,
  peers: PeerHttp,
  signal: AbortSignal,
): Promise<Refusal | undefined> {
  const { config } = context;
  const observed = await observeRelease(context, 'always', signal);
  const { liveSet, statefulSet, pods } = observed;
  if (statefulSet?.deleting) {
    return { message: `The StatefulSet ${config.name} is still being deleted.`, isFinal: false };
  }
  const current = {
    ...observed,
    annotation: readChartAnnotation(liveSet),
    lastHealthy: readHealthyState(recordDataOf(observed)),
  };
  if (liveSet === undefined || current.annotation !== undefined) {
    const refusal = checkChange(config, current);
    if (refusal === undefined) {
      await writeSecrets(
        context,
        pods.some(({ etcdRuns, deleting, tls }) => etcdRuns && !deleting && !isPlain(tls)),
        signal,
      );
    }
    return refusal;
  }
  const unfit = checkOldStatefulSet(config, liveSet);
  const old =
    unfit === undefined
      ? await surveyOldCluster(config, observed, peers, signal)
      : { message: unfit, isFinal: true };
  if ('message' in old) {
    return old;
  }
  const refusal = checkChange(config, { ...current, pods: old.pods });
  if (refusal !== undefined) {
    return refusal;
  }
  await writeSecrets(context, false, signal);
  await handOverPods(context, observed, old, signal);
  return { message: `Waiting for the old StatefulSet ${config.name} to release its Pods.`, isFinal: false };
}
