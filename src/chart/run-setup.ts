/**
 * The Job that runs after each install, upgrade and rollback. It updates the Secrets, creates the formation record if
 * there is none, runs a requested restore, and waits for the members. Every step can be repeated. The Job writes only
 * while the StatefulSet names it as the current one.
 */

import { randomUUID } from 'node:crypto';
import { isDeepStrictEqual } from 'node:util';
import type { AuthApi } from '../adapters/etcd/auth-api.ts';
import { createEtcd3AuthApi } from '../adapters/etcd/etcd3-auth-api.ts';
import { createSourceClients } from '../adapters/etcd/etcd3-source-clients.ts';
import { valueOrRetry } from '../adapters/kube/api-call-outcome.ts';
import type { LiveObject, Secret } from '../adapters/kube/kubernetes-models.ts';
import { POD } from '../adapters/kube/resource-type.ts';
import { AuthCache } from '../cluster/auth/auth-cache.ts';
import { syncAuth } from '../cluster/auth/sync-auth.ts';
import { clusterIdOf } from '../cluster/members/cluster-formation-state.ts';
import { formatHealthGaps, healthGapsOf } from '../cluster/members/find-unhealthy-members.ts';
import { isMember, leaderIdOf } from '../cluster/members/member-health.ts';
import type { JobEnvironment } from '../jobs/job-runtime/status-writer.ts';
import { formatFormationRecord } from '../model/cluster-formation-record.ts';
import { portsOf, readChartAnnotation, readRollbackHold } from '../resources/chart-annotation.ts';
import { SECRET, STATEFUL_SET } from '../resources/kubernetes-resource-kinds.ts';
import {
  AUTH_SYNCED_ANNOTATION,
  authSyncedValue,
  publishedPasswordOf,
  withPublishedPassword,
} from '../resources/published-password.ts';
import type { ObservedCluster } from '../resources/read/observed-cluster.ts';
import { isPlain } from '../resources/tls-mode.ts';
import { errorText } from '../runtime/error-text.ts';
import { urlHostOf } from '../runtime/ip-address.ts';
import type { Logger } from '../runtime/logger.ts';
import { changeSet, SWITCHING } from './change-stateful-set.ts';
import { checkCompatibility } from './check-change.ts';
import { ChartError, chartNamesOf, INHERITED_FIELDS } from './config.ts';
import { endHold, reinstateHold, returnPods, returnTemplate } from './hold-rollback.ts';
import {
  type ChartContext,
  type JobStep,
  type JobStepResult,
  mustSucceed,
  openChartContext,
  readObject,
  repeatUntilDone,
} from './job-context.ts';
import { AgentReports, type ObservedRelease, observeRelease, writeRecordData } from './observe-release.ts';
import { planFirstRecord } from './plan-first-record.ts';
import { recordedStateEntry, servedSecurityOf, servedStateOf } from './recorded-state.ts';
import { RestoreDataServer, RestoreDriver, type RestoreEffects } from './restore-driver.ts';
import { withDeadline } from './restore-requests.ts';
import { takeChartBackup } from './take-backup.ts';
import { readDesiredPassword, writeSecrets } from './write-secrets.ts';

/** The key of the formation ConfigMap that each Job writes first, so that a delayed write of an earlier Job conflicts. */
const JOB_KEY = 'chartJob';

/** A deployment tool may create the Job shortly before it updates the StatefulSet. */
const BECOME_CURRENT_MS_MAX = 60_000;

type SetupEffects = RestoreEffects & { readonly openAuthApi: OpenAuthApi };

type SetupDeps = ChartContext & {
  readonly agents: AgentReports;
  readonly restores: RestoreDriver;
  readonly openAuthApi: OpenAuthApi;
};

export async function runSetup(
  environment: JobEnvironment,
  logger: Logger,
  signal: AbortSignal,
): Promise<void> {
  await using context = openChartContext(environment, logger);
  using server = new RestoreDataServer(context);
  const step = createSetupStep(context, {
    server,
    takeSafetyBackup: (record, scope) => takeChartBackup(context, record, 'safety', scope),
    openAuthApi: (password) => {
      const clients = createSourceClients(
        { password: async () => password, material: undefined },
        async (url) => url,
      );
      return { ...createEtcd3AuthApi(clients), [Symbol.dispose]: clients.close };
    },
  });
  await repeatUntilDone(logger, step, signal);
}

export function createSetupStep(unguarded: ChartContext, effects: SetupEffects): JobStep {
  const context = { ...unguarded, api: writingOnlyWhileCurrent(unguarded) };
  const { config, logger } = context;
  const deps = {
    ...context,
    ...effects,
    agents: new AgentReports(context),
    restores: new RestoreDriver(context, effects),
  };
  let waitsUntilMs = context.nowMs() + BECOME_CURRENT_MS_MAX;
  let missing: string | undefined = 'The Secrets have not been written yet.';

  const step: JobStep = async (signal) => {
    const observed = await deps.agents.addTo(await observeRelease(deps, 'if-needed', signal), signal);
    if (observed.annotation?.setupJob !== config.setupJob) {
      if (observed.nowMs < waitsUntilMs) {
        return { kind: 'again', why: `Waiting for the StatefulSet ${config.name} of this revision.` };
      }
      logger.info('This Job does not belong to the current revision of the release, and so it exits.');
      return { kind: 'done' };
    }
    waitsUntilMs = 0;
    if (await reinstateHold(deps, observed, signal)) {
      return { kind: 'again' };
    }
    const hold = readRollbackHold(observed.liveSet);
    if (hold?.isInEffect) {
      return keepHeld(deps, observed, hold.message, signal);
    }
    // A problem with a Secret must not block a restore.
    missing &&= await writeSecrets(deps, observed, 'update', signal).catch(errorText);
    return advance(deps, observed, missing, signal);
  };

  // A restore that is abandoned halfway could leave the members stopped, so other errors are retried here.
  return (signal) =>
    step(signal).catch((error: unknown) => {
      if (error instanceof ChartError) {
        throw error;
      }
      return { kind: 'again', why: `Retrying after an error: ${errorText(error)}` };
    });
}

/**
 * Checks the StatefulSet before each write. Each write has a precondition from an earlier read, so it cannot overwrite
 * what the Job of a later revision has written.
 */
function writingOnlyWhileCurrent(context: ChartContext): ChartContext['api'] {
  const { api, config } = context;
  const ifCurrent = async <T>(signal: AbortSignal, write: () => Promise<T>): Promise<T> => {
    const set = await readObject(context, STATEFUL_SET, config.name, signal);
    if (readChartAnnotation(set)?.setupJob !== config.setupJob) {
      throw new Error('the release has another revision now');
    }
    return write();
  };
  return {
    ...api,
    create: (type, object, signal) => ifCurrent(signal, () => api.create(type, object, signal)),
    update: (type, object, signal) => ifCurrent(signal, () => api.update(type, object, signal)),
    apply: (type, object, signal) => ifCurrent(signal, () => api.apply(type, object, signal)),
    remove: (type, name, options, signal) => ifCurrent(signal, () => api.remove(type, name, options, signal)),
  };
}

/** Leaves the Secrets as they are, because the members do not get the values of this revision. */
async function keepHeld(
  deps: SetupDeps,
  observed: ObservedRelease,
  why: string,
  signal: AbortSignal,
): Promise<JobStepResult> {
  if ((await returnTemplate(deps, observed, signal)) || (await returnPods(deps, observed, true, signal))) {
    return { kind: 'again' };
  }
  if (observed.restores.active !== undefined) {
    return deps.restores.advance(observed, observed.data, signal);
  }
  deps.logger.warn(`etcd has not followed the rollback, and keeps running as it is. ${why}`);
  return { kind: 'done' };
}

/** Lets the rollout of this revision proceed. Returns whether the StatefulSet was changed. */
async function startRollout(
  deps: SetupDeps,
  observed: ObservedRelease,
  signal: AbortSignal,
): Promise<boolean> {
  const { liveSet } = observed;
  if (await endHold(deps, observed, signal)) {
    return true;
  }
  // Helm removes the partition that an earlier version of the chart has rendered.
  const { type, rollingUpdate } = liveSet?.spec?.updateStrategy ?? {};
  const isUnpinned =
    deps.config.claimDigest === INHERITED_FIELDS && type === SWITCHING.type && !rollingUpdate;
  if (liveSet !== undefined && isUnpinned) {
    await changeSet(deps, liveSet, { updateStrategy: SWITCHING }, signal);
  }
  return isUnpinned;
}

/** `missing` says why the Secrets are incomplete. */
async function advance(
  deps: SetupDeps,
  observed: ObservedRelease,
  missing: string | undefined,
  signal: AbortSignal,
): Promise<JobStepResult> {
  const { config } = deps;
  const incompatible = checkCompatibility(config, observed);
  if (incompatible !== undefined && observed.restores.active === undefined) {
    throw new ChartError(incompatible);
  }
  if (incompatible === undefined && (await startRollout(deps, observed, signal))) {
    return { kind: 'again' };
  }
  const replacing = incompatible ?? (await replaceStuckPods(deps, observed, signal));
  if (observed.record.kind === 'absent') {
    // The cluster must not start on the version or the security of earlier values.
    return createRecord(deps, observed, missing ?? replacing, signal);
  }

  if (await updateRecord(deps, observed, incompatible === undefined, signal)) {
    return { kind: 'again' };
  }

  const isPlain = config.security === 'none';
  const disabling =
    isPlain && config.size > 0
      ? await disableAuthentication(deps, deps.openAuthApi, observed, signal)
      : undefined;
  const why = missing ?? disabling;

  // A failed restore that stays in the values must not end the Job while the cluster still needs it.
  const restored = await deps.restores
    .advance(observed, observed.data, signal)
    .catch((error: unknown): JobStepResult => {
      if (why === undefined || !(error instanceof ChartError)) {
        throw error;
      }
      return { kind: 'again', why };
    });
  if (restored.kind !== 'done') {
    return restored;
  }

  if (why !== undefined || config.size === 0) {
    return finishUnless(deps, why);
  }
  return finishUnless(
    deps,
    whyNotHealthy(observed) ??
      (isPlain ? undefined : await awaitAuthentication(deps, deps.agents, observed, signal)),
  );
}

/** Records this Job, what serves, and the age of a requested restore. Returns whether anything was outdated. */
async function updateRecord(
  deps: SetupDeps,
  observed: ObservedRelease,
  isCompatible: boolean,
  signal: AbortSignal,
): Promise<boolean> {
  const { config } = deps;
  const state = isCompatible
    ? servedStateOf(observed, servedSecurityOf(observed, config.security))
    : undefined;
  const data = {
    ...(withDeadline(config.restore, observed) ?? observed.data),
    [JOB_KEY]: config.setupJob,
    ...(state && recordedStateEntry(state)),
  };
  const isOutdated = !isDeepStrictEqual(data, observed.data);
  if (isOutdated) {
    await writeRecordData(deps, observed, data, signal);
  }
  return isOutdated;
}

function finishUnless({ config, logger }: ChartContext, why: string | undefined): JobStepResult {
  if (why !== undefined) {
    return { kind: 'again', why };
  }
  logger.info(`The cluster is set up, and has ${config.size} running members.`);
  return { kind: 'done' };
}

async function createRecord(
  deps: SetupDeps,
  observed: ObservedRelease,
  obstacle: string | undefined,
  signal: AbortSignal,
): Promise<JobStepResult> {
  if (obstacle !== undefined || deps.config.size === 0) {
    return finishUnless(deps, obstacle);
  }
  const record = planFirstRecord(observed, randomUUID());
  if (typeof record === 'string') {
    return { kind: 'again', why: record };
  }
  const data = { ...observed.data, record: formatFormationRecord(record) };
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

/** Opens plain-text connections that authenticate as root. */
type OpenAuthApi = (password: string) => AuthApi & Disposable;

/**
 * Returns a sentence until the leader's agent has given etcd the desired password, and has published it. That agent also
 * maintains authentication between upgrades.
 */
async function awaitAuthentication(
  context: ChartContext,
  agents: AgentReports,
  observed: ObservedCluster,
  signal: AbortSignal,
): Promise<string | undefined> {
  const { config } = context;
  const connection = await readConnection(context, signal);
  const { password, why } = await readDesiredPassword(context, signal);
  const synced = authSyncedValue(clusterIdOf(observed) ?? '', config);
  const isSynced = connection?.metadata.annotations?.[AUTH_SYNCED_ANNOTATION] === synced;
  if (why !== undefined || (isSynced && publishedPasswordOf(connection, config) === password)) {
    return why;
  }
  const leader = observed.pods.find((pod) => isMember(observed, pod, leaderIdOf(observed)));
  if (leader === undefined) {
    return 'Waiting for a leader to set up authentication.';
  }
  await agents.recheck(leader, signal);
  return `Waiting for the leader to set up authentication. Run \`kubectl --namespace ${config.namespace} logs ${leader.name} -c agent\` for details.`;
}

/**
 * Disables authentication in a release without TLS, and returns a sentence until that is done. The new Pods have no
 * certificate, so their agents cannot do this.
 */
async function disableAuthentication(
  context: ChartContext,
  open: OpenAuthApi,
  observed: ObservedCluster,
  signal: AbortSignal,
): Promise<string | undefined> {
  const connection = await readConnection(context, signal);
  // A password is published before authentication is enabled.
  const password = publishedPasswordOf(connection, context.config);
  if (connection === undefined || password === undefined) {
    return undefined;
  }

  const { client } = portsOf(context.config);
  const clientUrls = observed.pods
    .toSorted((a, b) => Number(b.ready) - Number(a.ready))
    .flatMap(({ podIP }) => (podIP === undefined ? [] : `http://${urlHostOf(podIP)}:${client}`));
  using api = open(password);

  const outcome = await syncAuth(
    {
      api,
      clientUrls,
      auth: undefined,
      mayEnable: false,
      onChange: () => {},
      passwords: { byUser: new Map(), problems: [] },
      cache: new AuthCache(clusterIdOf(observed) ?? ''),
    },
    signal,
  );
  if (outcome.kind !== 'off') {
    return `Disabling authentication${outcome.kind === 'unanswered' ? ` (${outcome.why})` : ''}.`;
  }

  // An agent that still has a certificate may enable authentication again, if it read the earlier values just before.
  if (observed.pods.some(({ tls }) => !isPlain(tls))) {
    return 'Authentication is disabled. Waiting for Kubernetes to replace the Pods.';
  }
  const unpublished = withPublishedPassword(connection, context.config, undefined);
  mustSucceed(
    'remove the password from the connection Secret',
    await context.api.update(SECRET, unpublished, signal),
  );
  return undefined;
}

function readConnection(context: ChartContext, signal: AbortSignal): Promise<LiveObject<Secret> | undefined> {
  return readObject(context, SECRET, chartNamesOf(context.config.name).connectionSecret, signal);
}

/**
 * Continues a rollout that Kubernetes cannot continue, because the Pod that it replaced first needs the others. Deletes
 * the Pods of earlier templates if no member serves, the new template has started, and either an earlier Pod cannot
 * start or the cluster does not exist yet. Returns a sentence while no member serves and such Pods exist.
 */
async function replaceStuckPods(
  { api, config: { namespace } }: ChartContext,
  { pods, statefulSet, record }: ObservedCluster,
  signal: AbortSignal,
): Promise<string | undefined> {
  const outdated = pods.filter(({ revision }) => revision !== statefulSet?.updateRevision);
  if (outdated.length === 0 || pods.some(({ ready }) => ready)) {
    return undefined;
  }
  const hasStarted = pods.some((pod) => pod.etcdRuns && !outdated.includes(pod));
  if (hasStarted && (record.kind === 'absent' || outdated.some(({ problem }) => problem !== undefined))) {
    // While one of them remains, Kubernetes may re-create another from the earlier template.
    for (const { name, uid } of outdated.filter(({ deleting }) => !deleting)) {
      valueOrRetry(`Pod ${name}`, await api.remove(POD, { namespace, name }, { uid }, signal));
    }
  }
  return `Waiting for Kubernetes to replace ${outdated.map(({ name }) => name).join(', ')}.`;
}
