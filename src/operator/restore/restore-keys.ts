/** Runs a restore of type Keys. It changes no member, so it needs no state machine: the status shows whether its Job has finished. */

import { valueOrRetry } from '../../adapters/kube/api-call-outcome.ts';
import type { RestoreKeys, RestorePhase } from '../../api/types/etcd-restore.ts';
import { readStoredState } from '../../model/restore/config-map-state.ts';
import { emptyRestoreRecord } from '../../model/restore/migrate-legacy-restore-state.ts';
import type { Objection } from '../../model/restore/preflight-checks.ts';
import { finishedEntry, withFinished } from '../../model/restore/state-transitions.ts';
import {
  type FinishedRestore,
  formatRestoreRecord,
  KEYS_FINISHED,
  RESTORES_KEY,
  type RestoreRecord,
} from '../../model/restore-progress-record.ts';
import { CONFIG_MAP } from '../../resources/kubernetes-resource-kinds.ts';
import { objectNamesOf } from '../../resources/object-names.ts';
import { type CachedRestore, isFinished } from '../../resources/read/parse-restore-resource.ts';
import { ensureSafetyBackup } from '../backup/ensure-safety-backup.ts';
import { operationIdOf } from '../backup/safety-backup-status.ts';
import type { ClusterObservation } from '../cluster/observe/observe-cluster.ts';
import type { RestoreDeps } from './controller-dependencies.ts';
import { findBackup } from './gather-state-machine-input.ts';
import { resolveRestore } from './resolve-restore-job-inputs.ts';
import { observeRestoreJob, STARTING_JOB, startJob, stopJob } from './restore-jobs.ts';
import { requestOf } from './restore-request.ts';
import { type DesiredRestoreStatus, repetitionText } from './restore-status.ts';

/** The phase for each reason that the Job reports while it works. */
const PHASES: Readonly<Record<string, RestorePhase>> = {
  Downloading: 'Downloading',
  RestoringKeys: 'Restoring',
};

export async function reconcileKeysRestore(
  deps: RestoreDeps,
  restore: CachedRestore,
  keys: RestoreKeys,
  signal: AbortSignal,
): Promise<Objection | DesiredRestoreStatus> {
  const { namespace, uid, spec, status } = restore;
  const observed = deps.observe(`${namespace}/${spec.clusterName}`);
  if (status.job?.reason === KEYS_FINISHED) {
    return { phase: 'Completed', reason: spec.dryRun ? 'DryRun' : 'Completed', message: status.job.message };
  }

  if (observed === undefined) {
    return { reason: 'ClusterMissing', message: `The EtcdCluster ${spec.clusterName} does not exist.` };
  }
  const earlier = findEarlierRun(
    observed.record.kind === 'present' ? observed.record.restores : undefined,
    restore,
  );
  if (earlier !== undefined) {
    return { phase: 'Failed', reason: 'AlreadyRan', message: repetitionText(earlier) };
  }
  const source = await findBackup(deps, restore, signal);
  if (source === undefined || 'reason' in source) {
    return source ?? { reason: 'SpecInvalid', message: 'A restore of keys needs a backup.', isFinal: true };
  }
  const base = resolveRestore({
    restore,
    active: { uid, revisionFloor: 0 },
    observed,
    source,
    settings: deps.settings,
  });
  if (typeof base === 'string') {
    return { reason: 'PodWaits', message: base };
  }

  const clusterId = spec.clusterID ?? observed.cluster.status?.clusterID;
  const resolved = { ...base, isReplacing: true, keys: { ...keys, dryRun: spec.dryRun === true, clusterId } };
  const job = await observeRestoreJob(deps, { restore, active: {}, resolved, nowMs: observed.nowMs }, signal);
  if (job.kind === 'failed') {
    return { ...job.failure, phase: 'Failed' };
  }
  if (job.kind === 'working') {
    return { ...job.progress, phase: PHASES[job.progress.reason] ?? 'Pending' };
  }
  if (job.kind !== 'absent') {
    await stopJob(deps, restore, signal);
    return { ...STARTING_JOB, phase: 'Pending' };
  }

  const obstacle = findObstacle(observed) ?? (await backUpFirst(deps, restore, observed, signal));
  return obstacle ?? { ...(await startJob(deps, resolved, signal)), phase: 'Pending' };
}

function findEarlierRun(
  record: RestoreRecord | undefined,
  restore: CachedRestore,
): FinishedRestore | undefined {
  const { name, specDigest } = requestOf(restore, undefined);
  return record?.history.find((each) => each.name === name && each.specDigest === specDigest);
}

/**
 * Records a finished restore of keys, before its finalizer is removed. If a tool re-created the object without its status,
 * a second run would bring back keys that were deleted on purpose.
 */
export async function recordKeysRestore(
  deps: RestoreDeps,
  restore: CachedRestore,
  signal: AbortSignal,
): Promise<void> {
  const { namespace, spec, status } = restore;
  if (spec.keys === undefined || spec.dryRun || !isFinished(restore)) {
    return;
  }
  const place = { namespace, name: objectNamesOf(spec.clusterName).formation };
  const live = valueOrRetry('the formation ConfigMap', await deps.reader.read(CONFIG_MAP, place, signal));
  const stored = readStoredState(live?.data ?? {});
  if (live === undefined || 'invalid' in stored || findEarlierRun(stored.restores, restore) !== undefined) {
    return;
  }

  const outcome = status.phase === 'Completed' ? 'Completed' : 'Failed';
  const result = {
    reason: outcome === 'Completed' ? KEYS_FINISHED : (status.conditions?.[0]?.reason ?? outcome),
    message: 'The restore of keys has ended.',
  };
  const entry = finishedEntry(
    requestOf(restore, undefined),
    outcome,
    result,
    Date.parse(deps.clock.timestamp()),
  );
  const restores = withFinished(stored.restores ?? emptyRestoreRecord(stored), entry);
  const data = { ...live.data, [RESTORES_KEY]: formatRestoreRecord(restores) };
  const written = await deps.records.update(CONFIG_MAP, { ...live, data }, signal);
  if (valueOrRetry('the formation ConfigMap', written) === undefined) {
    throw new Error('another client has changed the formation ConfigMap');
  }
}

function findObstacle({ name, record, statefulSet }: ClusterObservation): Objection | undefined {
  if (record.kind !== 'present' || record.record.phase !== 'Formed') {
    return { reason: 'ClusterForming', message: `Waiting for ${name} to form.` };
  }
  if (record.restores?.active !== undefined) {
    return {
      reason: 'AnotherRestore',
      message: `Waiting for the restore ${record.restores.active.name} to finish.`,
    };
  }
  return statefulSet?.replicas === 0
    ? { reason: 'ClusterHibernated', message: `${name} is hibernated. Raise spec.size to start it.` }
    : undefined;
}

/** Unlike a full restore, this one keeps no old data on the volumes, so it never continues without the backup. */
async function backUpFirst(
  deps: RestoreDeps,
  { uid, spec }: CachedRestore,
  observed: ClusterObservation,
  signal: AbortSignal,
): Promise<Objection | undefined> {
  if (spec.dryRun || !(spec.keys?.overwrite || spec.keys?.delete)) {
    return undefined;
  }

  const { namespace, name: cluster, nowMs } = observed;
  const request = {
    namespace,
    cluster,
    nowMs,
    operationId: operationIdOf('before-restore', uid),
    isBeforeRestore: true,
  } as const;
  const ensure = (templateName: string | undefined) =>
    ensureSafetyBackup({ ...deps, observed }, { ...request, templateName }, signal);
  const backup =
    (await ensure(undefined)) ?? (spec.backupName === undefined ? undefined : await ensure(spec.backupName));

  if (backup?.kind === 'complete') {
    return undefined;
  }
  if (backup?.kind === 'under-way') {
    return {
      reason: 'BackingUp',
      message:
        `Backing up the cluster before keys are overwritten or deleted. ${backup.problem ?? ''}`.trim(),
    };
  }
  const why = backup?.why ?? 'no scheduled EtcdBackup says where to store it';
  const message = `Nothing was changed, because the cluster could not be backed up first: ${why.replace(/\.$/, '')}. Repair the backups, or restore only the missing keys.`;
  return { reason: 'JobFailed', message, isFinal: true };
}
