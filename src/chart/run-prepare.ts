/**
 * The hook that runs before each install, upgrade and rollback. If it fails, Helm does not change the release. A
 * rollback that etcd cannot follow is held instead. The
 * values are not current yet, so the hook creates the Secrets that are missing, and leaves updates to the setup Job.
 */

import { createPeerHttp } from '../adapters/etcd/peer-http.ts';
import { failureText, valueOrRetry } from '../adapters/kube/api-call-outcome.ts';
import type { Job, LiveObject, StatefulSetSpec } from '../adapters/kube/kubernetes-models.ts';
import { listAllPages } from '../adapters/kube/list-all-pages.ts';
import type { JobEnvironment } from '../jobs/job-runtime/status-writer.ts';
import { applyStateChange } from '../model/restore/config-map-state.ts';
import { readRollbackHold } from '../resources/chart-annotation.ts';
import { JOB } from '../resources/kubernetes-resource-kinds.ts';
import { CLUSTER_LABEL } from '../resources/labels.ts';
import type { Logger } from '../runtime/logger.ts';
import {
  beginReplacement,
  changeSet,
  continueReplacement,
  needsReplacement,
  PAUSED,
  releaseFields,
  SWITCHING,
} from './change-stateful-set.ts';
import {
  type ChangeObjection,
  checkChange,
  describeDataLoss,
  isUnformed,
  TO_SKIP_CHECKS,
  wasDeletedOnRequest,
} from './check-change.ts';
import { checkEtcdImage } from './check-etcd-image.ts';
import { ChartError } from './config.ts';
import { acceptDuringHold, holdRollback, reinstateHold, returnPods } from './hold-rollback.ts';
import {
  type ChartContext,
  type JobStep,
  type JobStepResult,
  openChartContext,
  repeatUntilDone,
} from './job-context.ts';
import { AgentReports, type ObservedRelease, observeRelease, writeRecordData } from './observe-release.ts';
import { recordedStateEntry, servedSecurityOf, servedStateOf } from './recorded-state.ts';
import { cancelUnstarted, withDeadline, withdrawRestores } from './restore-requests.ts';
import { switchFromBitnami } from './switch-from-bitnami.ts';
import { findCertificateToRefuse } from './write-certificates.ts';
import { findSigningKeyProblem, writeSecrets } from './write-secrets.ts';

/** Shorter than Helm's default timeout of five minutes, so that Helm shows the reason. */
const WAIT_MS_MAX = 2 * 60_000;
/** Enough for a member that is restarting. */
const ROLLBACK_WAIT_MS_MAX = 45_000;

/** Comes from a ConfigMap that exists only during a rollback, and names the setup Job of the target revision. */
const ROLLBACK_VARIABLE = 'QUORATE_ROLLBACK_TO';

export async function runPrepare(
  environment: JobEnvironment,
  logger: Logger,
  signal: AbortSignal,
): Promise<void> {
  await using context = openChartContext(environment, logger);
  await repeatUntilDone(logger, createPrepareStep(context), signal);
  logger.info('The change is accepted.');
}

export function createPrepareStep(context: ChartContext): JobStep {
  const { logger } = context;
  const agents = new AgentReports(context);
  let sinceMs = context.nowMs();
  /** Why etcd cannot follow this rollback. */
  let refusal: string | undefined;

  const check = async (observed: ObservedRelease, signal: AbortSignal): Promise<JobStepResult> => {
    const { liveSet, nowMs } = observed;
    if (
      (await reinstateHold(context, observed, signal)) ||
      (await returnPods(context, observed, false, signal))
    ) {
      return { kind: 'again' };
    }
    if (wasDeletedOnRequest(observed)) {
      logger.info(
        'The data was deleted with the earlier release, as its values requested. This cluster is new.',
      );
      await writeRecordData(context, observed, {}, signal);
      return { kind: 'again' };
    }

    const objection = await findObjection(context, observed, signal);
    const first = changeToMakeFirst(context, observed, objection);
    if (first !== undefined && liveSet !== undefined) {
      logger.info(first.message);
      await changeSet(context, liveSet, first.fields, signal);
      sinceMs = nowMs;
      return { kind: 'again' };
    }
    const why = objection && reasonToWait(objection, isRollback(context, observed), nowMs - sinceMs);
    if (why !== undefined) {
      return { kind: 'again', why };
    }
    return { kind: (await accept(context, observed, signal)) ? 'done' : 'again' };
  };

  return async (signal) => {
    const observed = await agents.addTo(await observeRelease(context, 'always', signal), signal);
    const replacing = await continueReplacement(context, observed, signal);
    if (replacing !== undefined) {
      return replacing;
    }
    if (refusal !== undefined) {
      const isReady =
        (await makeWay(context, observed, signal)) &&
        !(await holdRollback(context, observed, refusal, signal));
      return { kind: isReady ? 'done' : 'again' };
    }

    return check(observed, signal).catch(async (error: unknown) => {
      if (!(error instanceof ChartError && observed.annotation)) {
        throw error;
      }
      if (!isRollback(context, observed)) {
        // A restore in refused values would otherwise run whenever the other values are corrected.
        await recordDeadline(context, observed, signal);
        throw error;
      }
      refusal = error.message;
      logger.warn(`etcd cannot follow this rollback, and keeps running as it is. ${refusal}`);
      return { kind: 'again' };
    });
  };
}

/** A rollback to revision 1 has no ConfigMap, because `helm template` must not render one. */
function isRollback(
  { config, environment }: ChartContext,
  { annotation, liveSet }: ObservedRelease,
): boolean {
  const held = readRollbackHold(liveSet)?.setupJobs ?? [];
  return (
    [environment[ROLLBACK_VARIABLE], ...held].includes(config.setupJob) ||
    config.revision < (annotation?.revision ?? 0)
  );
}

/** Returns undefined if the change proceeds despite the objection. @throws ChartError if it is refused */
function reasonToWait(
  { kind, message }: ChangeObjection,
  isReverting: boolean,
  waitedMs: number,
): string | undefined {
  if (kind === 'risk' && isReverting && waitedMs > ROLLBACK_WAIT_MS_MAX) {
    return undefined;
  }
  if (kind === 'refuse' || waitedMs > WAIT_MS_MAX) {
    throw new ChartError(message);
  }
  return message;
}

/** Returns false if the release must be observed again. */
async function accept(
  context: ChartContext,
  observed: ObservedRelease,
  signal: AbortSignal,
): Promise<boolean> {
  const { logger } = context;
  const loss = describeDataLoss(context.config, observed);
  if (loss !== undefined) {
    logger.warn(loss);
  }
  const missing = await writeSecrets(context, observed, 'create', signal);
  if (missing !== undefined) {
    logger.info(`The setup Job will wait for a Secret. ${missing}`);
  }
  return (await makeWay(context, observed, signal)) && !(await acceptDuringHold(context, observed, signal));
}

/** Removes what would keep Helm from applying the revision. Returns false if the release must be observed again. */
async function makeWay(
  context: ChartContext,
  observed: ObservedRelease,
  signal: AbortSignal,
): Promise<boolean> {
  const { liveSet, annotation } = observed;
  const isReady =
    (await releaseFields(context, liveSet, signal)) &&
    (await recordServedState(context, observed, signal)) &&
    (await retireEarlierRevisions(context, observed, isRollback(context, observed), signal));
  if (!isReady || liveSet === undefined) {
    return isReady;
  }

  if (needsReplacement(context, observed)) {
    await beginReplacement(context, observed, liveSet, signal);
    return false;
  }
  const { type, rollingUpdate } = liveSet.spec?.updateStrategy ?? {};
  if (annotation === undefined && type === SWITCHING.type && rollingUpdate?.partition !== 0) {
    await changeSet(context, liveSet, { updateStrategy: SWITCHING }, signal);
    return false;
  }
  return true;
}

/**
 * Records what serves now, because the last setup Job may have ended before the rollout did, and this change may stop
 * the members. Returns false if the release must be observed again.
 */
async function recordServedState(
  context: ChartContext,
  observed: ObservedRelease,
  signal: AbortSignal,
): Promise<boolean> {
  const { recorded, data } = observed;
  const state = recorded && servedStateOf(observed, servedSecurityOf(observed, recorded.security));
  if (
    state === undefined ||
    (['size', 'version', 'security'] as const).every((key) => state[key] === recorded?.[key])
  ) {
    return true;
  }
  await writeRecordData(context, observed, { ...data, ...recordedStateEntry(state) }, signal);
  return false;
}

async function findObjection(
  context: ChartContext,
  observed: ObservedRelease,
  signal: AbortSignal,
): Promise<ChangeObjection | undefined> {
  const { config } = context;
  const { liveSet, statefulSet, annotation } = observed;
  if (statefulSet?.deleting) {
    return { kind: 'wait', message: `The StatefulSet ${config.name} is still being deleted.` };
  }
  if (liveSet !== undefined && annotation === undefined) {
    return switchFromBitnami(context, observed, liveSet, signal);
  }
  const isReverting = isRollback(context, observed);
  // A held revision is not the one that runs, so returning to it needs every check.
  const live =
    annotation && readRollbackHold(liveSet)?.isInEffect ? { ...annotation, setupJob: '' } : annotation;
  const objection = checkChange(config, { ...observed, annotation: live }, isReverting);
  const isAppliedAgain = isReverting || annotation?.setupJob === config.setupJob;
  const restarts = !isUnformed(observed) && annotation?.templateDigest !== config.templateDigest;
  if (objection?.kind === 'refuse' || isAppliedAgain || config.skipsHealthChecks) {
    return objection;
  }
  const problem =
    (await findCertificateToRefuse(context, restarts, signal)) ??
    (restarts ? await findSigningKeyProblem(context, signal) : undefined);
  return problem === undefined
    ? ((await checkEtcdImage(context, createPeerHttp(context.http), signal)) ?? objection)
    : { kind: 'refuse', message: `${problem} ${TO_SKIP_CHECKS}` };
}

function changeToMakeFirst(
  context: ChartContext,
  observed: ObservedRelease,
  objection: ChangeObjection | undefined,
): { readonly message: string; readonly fields: Partial<StatefulSetSpec> } | undefined {
  if (objection?.kind !== 'refuse' && isRolloutToPause(context, observed)) {
    return {
      message: 'Pausing the rollout that this rollback reverts.',
      fields: { updateStrategy: PAUSED },
    };
  }
  return objection?.kind === 'scale'
    ? { message: objection.message, fields: { replicas: objection.replicas } }
    : undefined;
}

/** Otherwise the rollout could finish while the hook waits, and a finished upgrade of the version cannot be reverted. */
function isRolloutToPause(context: ChartContext, observed: ObservedRelease): boolean {
  const { liveSet, statefulSet, annotation, pods } = observed;
  return (
    isRollback(context, observed) &&
    annotation?.templateDigest !== context.config.templateDigest &&
    liveSet?.spec?.updateStrategy?.type !== PAUSED.type &&
    readRollbackHold(liveSet) === undefined &&
    pods.some(({ revision, deleting }) => revision !== statefulSet?.updateRevision && !deleting)
  );
}

const JOBS_PER_PAGE = 100;

/**
 * Makes sure that no earlier revision can start a restore, or hold a volume or a quota that the new revision needs.
 * Returns false if the release must be observed again.
 */
async function retireEarlierRevisions(
  context: ChartContext,
  observed: ObservedRelease,
  isRollback: boolean,
  signal: AbortSignal,
): Promise<boolean> {
  const { config, logger } = context;
  const { annotation, data, nowMs } = observed;
  const jobs = await listSetupJobs(context, signal);

  const live = annotation?.restore ?? null;
  let restores = withdrawRestores(config.restore, live, observed.restores, nowMs);
  // The target may be a failed revision, whose values were never current.
  if (isRollback && config.restore?.name !== live?.name) {
    restores = cancelUnstarted(restores, config.restore, 'A rollback does not start a restore.', nowMs);
  }
  // Otherwise any later sync could replace the data, however old the request is.
  const hasGivenUp = !jobs.some((job) => job.metadata.name === annotation?.setupJob && !isFinished(job));
  if (hasGivenUp && observed.record.kind === 'present') {
    restores = cancelUnstarted(restores, live, 'Its Job ended before it could start.', nowMs);
  }
  if (restores !== observed.restores) {
    const { name, message } = restores.history.at(-1) ?? {};
    logger.info(`Cancelling the restore ${name}. ${message}`);
    await writeRecordData(context, observed, applyStateChange(data, { restores }), signal);
    return false;
  }
  if (await recordDeadline(context, observed, signal)) {
    return false;
  }

  await deleteSetupJobs(context, observed, jobs, signal);
  return true;
}

/** Returns whether the formation ConfigMap was outdated. */
async function recordDeadline(
  context: ChartContext,
  observed: ObservedRelease,
  signal: AbortSignal,
): Promise<boolean> {
  const timed = withDeadline(context.config.restore, observed);
  if (timed !== undefined) {
    await writeRecordData(context, observed, timed, signal);
  }
  return timed !== undefined;
}

async function deleteSetupJobs(
  { api, config }: ChartContext,
  { annotation, restores }: ObservedRelease,
  jobs: readonly LiveObject<Job>[],
  signal: AbortSignal,
): Promise<void> {
  // Helm may fail after this hook, or may have timed out already. Only the current Job can then finish its restore.
  const isCurrentNeeded = annotation?.setupJob === config.setupJob || restores.active !== undefined;
  for (const job of jobs) {
    const { name, uid } = job.metadata;
    // A finished Job is deleted even if this revision has the same one, so that each sync runs the setup again.
    if (name !== annotation?.setupJob || !isCurrentNeeded || isFinished(job)) {
      const options = { uid, propagation: 'Background' } as const;
      valueOrRetry(
        `Job ${name}`,
        await api.remove(JOB, { namespace: config.namespace, name }, options, signal),
      );
    }
  }
}

async function listSetupJobs(
  { api, config }: ChartContext,
  signal: AbortSignal,
): Promise<readonly LiveObject<Job>[]> {
  const pattern = new RegExp(`^${config.name}-setup-[0-9a-f]{6}$`);
  const query = {
    namespace: config.namespace,
    labelSelector: `${CLUSTER_LABEL}=${config.name}`,
    limit: JOBS_PER_PAGE,
    isMatch: ({ metadata }: LiveObject) => pattern.test(metadata.name),
  };
  const listed = await listAllPages(api, JOB, query, signal);
  if (listed.kind !== 'done') {
    throw new Error(`failed to list the Jobs: ${failureText(listed)}`);
  }
  return listed.value;
}

function isFinished(job: LiveObject<Job>): boolean {
  const { conditions = [] } = job.status ?? {};
  return conditions.some(({ status, type }) => status === 'True' && type !== 'Suspended');
}
