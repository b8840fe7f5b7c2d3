/** Makes sure that no earlier revision can start a restore, or hold a volume or a quota that the new revision needs. */

import { failureText, valueOrRetry } from '../adapters/kube/api-call-outcome.ts';
import type { LiveObject } from '../adapters/kube/kube-object.ts';
import { listAllPages } from '../adapters/kube/list-all-pages.ts';
import { applyStateChange } from '../model/restore/config-map-state.ts';
import { JOB } from '../resources/kubernetes-resource-kinds.ts';
import { CLUSTER_LABEL } from '../resources/labels.ts';
import type { ChartContext } from './job-context.ts';
import { type ObservedRelease, writeRecordData } from './observe-release.ts';
import { cancelUnstarted, withdrawRestores } from './restore-requests.ts';

const JOBS_PER_PAGE = 100;

/** Returns false if the release must be observed again. */
export async function retireEarlierRevisions(
  context: ChartContext,
  observed: ObservedRelease,
  isRollback: boolean,
  signal: AbortSignal,
): Promise<boolean> {
  const { api, config, logger } = context;
  const { annotation, data, nowMs } = observed;
  const jobs = await listSetupJobs(context, signal);
  const live = annotation?.restore ?? null;
  let restores = withdrawRestores(config.restore, live, observed.restores, nowMs);
  // The target may be a failed revision, whose values were never current.
  if (isRollback && config.restore?.name !== live?.name) {
    restores = cancelUnstarted(restores, config.restore, 'A rollback does not start a restore.', nowMs);
  }
  // Otherwise any later sync could replace the data, however old the request is.
  const hasGivenUp = jobs.some((job) => job.metadata.name === annotation?.setupJob && isFinished(job));
  if (hasGivenUp && observed.record.kind === 'present') {
    restores = cancelUnstarted(restores, live, 'Its Job ended before it could start.', nowMs);
  }
  if (restores !== observed.restores) {
    const { name, message } = restores.history.at(-1) ?? {};
    logger.info(`Cancelling the restore ${name}. ${message}`);
    await writeRecordData(context, observed, applyStateChange(data, { restores }), signal);
    return false;
  }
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
  return true;
}

async function listSetupJobs(
  { api, config }: ChartContext,
  signal: AbortSignal,
): Promise<readonly LiveObject[]> {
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

function isFinished(job: LiveObject): boolean {
  const { conditions = [] }: { conditions?: readonly { type: string; status: string }[] } = Object(
    job['status'],
  );
  return conditions.some(({ status, type }) => status === 'True' && type !== 'Suspended');
}
