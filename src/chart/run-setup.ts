/**
 * The Job that runs after each install, upgrade and rollback. It creates the formation record if there is none, runs a
 * requested restore, waits for all members, and sets up the root user. Every step can be repeated.
 */

import { randomUUID } from 'node:crypto';
import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { openAuthClient } from '../adapters/etcd/lazy-auth-client.ts';
import { AuthCache } from '../cluster/auth/auth-cache.ts';
import { syncAuth } from '../cluster/auth/sync-auth.ts';
import { clusterIdOf } from '../cluster/members/cluster-formation-state.ts';
import { formatHealthGaps, healthGapsOf } from '../cluster/members/find-unhealthy-members.ts';
import { readTlsMaterial } from '../jobs/job-runtime/connect-to-etcd-cluster.ts';
import type { Environment } from '../jobs/job-runtime/create-job-status-writer.ts';
import { readAgentTlsIdentity } from '../jobs/job-runtime/read-agent-tls-identity.ts';
import { formatFormationRecord } from '../model/cluster-formation-record.ts';
import { ROOT } from '../model/etcd-auth.ts';
import { readChartAnnotation } from '../resources/chart-annotation.ts';
import { TLS_PATH } from '../resources/container-paths.ts';
import { PORTS } from '../resources/ports.ts';
import { errorText } from '../runtime/error-text.ts';
import { createHttpClient } from '../runtime/http-client.ts';
import { urlHostOf } from '../runtime/ip-address.ts';
import type { Logger } from '../runtime/logger.ts';
import type { ChartConfig } from './config.ts';
import { ChartError, memberHostIn } from './config.ts';
import type { ChartContext, Progress } from './job-context.ts';
import { openChartContext, repeatUntilDone } from './job-context.ts';
import { formatHealthyState, HEALTHY_STATE_KEY } from './last-healthy-state.ts';
import type { ObservedRelease } from './observe-release.ts';
import { AgentReports, observeRelease, recordDataOf, writeRecordData } from './observe-release.ts';
import { planFirstRecord } from './plan-first-record.ts';
import { RestoreDataServer } from './restore-data-server.ts';
import { RestoreDriver } from './restore-driver.ts';

export const PASSWORD_PATH = '/etc/quorate/root';

type SetupDeps = ChartContext & { readonly agents: AgentReports; readonly restores: RestoreDriver };

export async function runSetup(environment: Environment, logger: Logger, signal: AbortSignal): Promise<void> {
  await using context = openChartContext(environment, logger);
  const identity =
    context.config.security === 'none' ? undefined : await readAgentTlsIdentity(`${TLS_PATH}/agent`);
  const http = createHttpClient({ identity: () => identity });
  await using _http = { [Symbol.asyncDispose]: () => http.close() };
  using server = new RestoreDataServer(context, identity);
  const deps = {
    ...context,
    agents: new AgentReports(context.config, http),
    restores: new RestoreDriver(context, server),
  };
  // A restore that is abandoned halfway could leave the members stopped, so other errors are retried here.
  const step = (): Promise<Progress> =>
    advance(deps, signal).catch((error: unknown) => {
      if (error instanceof ChartError) {
        throw error;
      }
      return { kind: 'again', why: `Retrying after an error: ${errorText(error)}` };
    });
  await repeatUntilDone(logger, step, signal);
  logger.info(`The cluster is set up, and has ${context.config.size} running members.`);
}

async function advance(deps: SetupDeps, signal: AbortSignal): Promise<Progress> {
  const { config } = deps;
  const observed = await deps.agents.addTo(await observeRelease(deps, 'if-needed', signal), signal);
  const isCurrent = readChartAnnotation(observed.liveSet)?.templateDigest === config.templateDigest;
  if (!isCurrent) {
    return { kind: 'again', why: `Waiting for the StatefulSet ${config.name} of this revision.` };
  }
  const data = recordDataOf(observed);
  if (data === undefined) {
    return config.size === 0 ? { kind: 'done' } : createRecord(deps, observed, signal);
  }
  const restored = await deps.restores.advance(observed, data, signal);
  if (restored.kind !== 'done' || config.size === 0) {
    return restored;
  }
  const why = whyNotHealthy(observed) ?? (await syncRootUser(config, observed, signal));
  if (why !== undefined) {
    return { kind: 'again', why };
  }
  // The size is that of the StatefulSet, because an autoscaler or `kubectl scale` may have changed it.
  const state = formatHealthyState({ ...config, size: observed.pods.length });
  const isStored =
    data[HEALTHY_STATE_KEY] === state ||
    (await writeRecordData(deps, observed, { ...data, [HEALTHY_STATE_KEY]: state }, signal));
  return { kind: isStored ? 'done' : 'again' };
}

async function createRecord(
  deps: SetupDeps,
  observed: ObservedRelease,
  signal: AbortSignal,
): Promise<Progress> {
  const record = planFirstRecord(observed, randomUUID());
  if (typeof record === 'string') {
    return { kind: 'again', why: record };
  }
  const data = { record: formatFormationRecord(record) };
  if (deps.config.restore !== null) {
    if (record.phase === 'Unformed') {
      return deps.restores.advance(observed, data, signal);
    }
    throw new ChartError(
      'restore.name is set, but the volumes hold data and the record of earlier restores is missing, so this restore may have run before. Remove restore.name to start on the existing data. You can then restore under a new name.',
      'CHART_RESTORE_FAILED',
    );
  }
  await writeRecordData(deps, observed, data, signal);
  return { kind: 'again' };
}

function whyNotHealthy(observed: ObservedRelease): string | undefined {
  const gaps = healthGapsOf(observed);
  if (gaps.length > 0) {
    return `Waiting for the members: ${formatHealthGaps(gaps)}.`;
  }
  const outdated = observed.pods.filter(({ revision }) => revision !== observed.statefulSet?.updateRevision);
  return outdated.length > 0
    ? `Waiting for Kubernetes to replace ${outdated.map(({ name }) => name).join(', ')}.`
    : undefined;
}

/** Enables or disables authentication. Other users and roles are left alone. Returns a sentence if that is not done yet. */
async function syncRootUser(
  config: ChartConfig,
  observed: ObservedRelease,
  signal: AbortSignal,
): Promise<string | undefined> {
  if (config.security === 'none') {
    return undefined;
  }
  const isEnabled = config.rootPasswordSecret !== null;
  const byUser = new Map(isEnabled ? [[ROOT, await readFile(join(PASSWORD_PATH, 'password'), 'utf8')]] : []);
  const members = observed.pods.map(({ name, podIP = '' }) => ({
    clientUrl: `https://${memberHostIn(config, name)}:${PORTS.client}`,
    dialUrl: `https://${urlHostOf(podIP)}:${PORTS.client}`,
  }));
  const client = await openAuthClient(members, await readTlsMaterial());
  try {
    const outcome = await syncAuth(
      {
        ...{
          api: client.api,
          clientUrls: members.map(({ clientUrl }) => clientUrl),
          mayEnable: true,
          onChange: () => {},
        },
        auth: isEnabled ? { enabled: true, unmanaged: 'Keep' } : undefined,
        passwords: { byUser, problems: [] },
        cache: new AuthCache(clusterIdOf(observed) ?? ''),
      },
      signal,
    );
    const cause = outcome.kind === 'unanswered' ? ` (${outcome.why})` : '';
    return outcome.kind === 'on' || outcome.kind === 'off' ? undefined : `Setting up authentication${cause}.`;
  } finally {
    client.close();
  }
}
