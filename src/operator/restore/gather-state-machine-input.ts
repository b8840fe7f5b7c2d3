/** Gathers what the state machine needs to know about a cluster's restores. */

import { valueOrRetry } from '../../adapters/kube/api-call-outcome.ts';
import { RESTORE_ANNOTATION } from '../../api/annotations.ts';
import { ETCD_BACKUP } from '../../api/custom-resource-kinds.ts';
import { clusterStateForRestore } from '../../cluster/cluster-state-for-restore.ts';
import { ordinalOfPodName } from '../../model/member-names-and-urls.ts';
import type { Objection } from '../../model/restore/preflight-checks.ts';
import type { RestoreFacts, StoredState } from '../../model/restore/state-machine-types.ts';
import type { Transaction } from '../../model/restore-progress-record.ts';
import { NEWEST } from '../../model/surviving-member.ts';
import { podSettingsOf } from '../../resources/backup/pod-cloud-identity.ts';
import type { CachedBackup } from '../../resources/read/parse-backup-resource.ts';
import { readBackup } from '../../resources/read/parse-backup-resource.ts';
import { type CachedRestore, isFinished } from '../../resources/read/parse-restore-resource.ts';
import type { ResolvedRestore } from '../../resources/restore/restore-job.ts';
import { repeatCommandOf } from '../../resources/restore/restore-job.ts';
import { ensureSafetyBackup } from '../backup/ensure-safety-backup.ts';
import { operationIdOf } from '../backup/safety-backup-status.ts';
import type { ClusterObservation } from '../cluster/observe/observe-cluster.ts';
import type { RestoreDeps } from './controller-dependencies.ts';
import { resolveRestore } from './resolve-restore-job-inputs.ts';
import { observeRestoreJob } from './restore-jobs.ts';
import { type ChosenBackup, chooseBackup, nameConflictOf, requestOf } from './restore-request.ts';

export type Gathered = {
  readonly facts: RestoreFacts;
  /** The object of the running restore, and its Job or the reason why none can be built. */
  readonly running?: { readonly restore: CachedRestore; readonly resolved: ResolvedRestore | string };
};

type GatherInput = {
  readonly observed: ClusterObservation;
  readonly stored: StoredState;
  readonly restores: readonly CachedRestore[];
};

export async function gatherFacts(
  deps: RestoreDeps,
  input: GatherInput,
  signal: AbortSignal,
): Promise<Gathered> {
  const { observed, stored, restores } = input;
  const active = stored.restores?.active;
  const backups = await Promise.all(restores.map((restore) => findBackup(deps, restore, signal)));
  const requests = restores.map((restore, index) => {
    const backup = backups[index];
    const unusable = backup !== undefined && 'reason' in backup ? backup : undefined;
    const creator = observed.cluster.metadata.annotations?.[RESTORE_ANNOTATION];
    const conflict = restore.uid === active?.uid ? undefined : nameConflictOf(restore, creator, stored);
    return requestOf(restore, conflict ?? unusable);
  });
  const facts: RestoreFacts = {
    nowMs: observed.nowMs,
    stored,
    requests,
    cluster: clusterStateForRestore(observed),
    job: { kind: 'absent' },
    isSafetyBackupRunning: false,
  };

  const index = restores.findIndex(({ uid }) => uid === active?.uid);
  const restore = restores[index];
  if (active === undefined || restore === undefined) {
    return { facts };
  }

  const expected = withExpectedSurvivor(active, restore);
  const found = backups[index] ?? sourceOf(expected, stored);
  const source = typeof found === 'object' && 'reason' in found ? found.message : found;
  const { settings } = deps;
  const resolved =
    typeof source === 'string'
      ? source
      : resolveRestore({ restore, active: expected, observed, source, settings });
  return {
    facts: {
      ...facts,
      job: await observeRestoreJob(deps, { restore, active, resolved, nowMs: observed.nowMs }, signal),
      ...(restore.isDeleted ? {} : await safetyBackupFacts(deps, observed, active, signal)),
    },
    running: { restore, resolved },
  };
}

/** Returns the backup of an unfinished restore, or why it cannot be used. */
export async function findBackup(
  { reader }: RestoreDeps,
  restore: CachedRestore,
  signal: AbortSignal,
): Promise<ChosenBackup | Objection | undefined> {
  const { namespace, spec } = restore;
  if (isFinished(restore) || restore.invalid !== undefined || spec.survivor !== undefined) {
    return undefined;
  }
  if (spec.backupName === undefined) {
    return chooseBackup(spec, undefined);
  }
  const read = async (name: string): Promise<CachedBackup | undefined> => {
    const found = valueOrRetry(
      `EtcdBackup ${name}`,
      await reader.read(ETCD_BACKUP, { namespace, name }, signal),
    );
    return found && readBackup(found);
  };
  const backup = await read(spec.backupName);
  const schedule =
    backup?.isCarriedOut && backup.schedule !== undefined ? await read(backup.schedule) : undefined;
  const chosen = chooseBackup(spec, backup, repeatCommandOf(restore, spec.clusterName));
  return schedule === undefined || 'reason' in chosen
    ? chosen
    : { ...chosen, inherited: podSettingsOf(schedule) };
}

/** If only one member can be chosen, the Pod of the Job starts while that member stops. The Job waits for the choice. */
function withExpectedSurvivor(active: Transaction, { spec }: CachedRestore): Transaction {
  const [name, second] = (active.fenced ?? []).filter(
    (each) => spec.survivor === NEWEST || each === spec.survivor,
  );
  const ordinal = ordinalOfPodName(spec.clusterName, name ?? '');
  return active.state !== 'Fencing' || name === undefined || ordinal === undefined || second !== undefined
    ? active
    : { ...active, survivor: { name, ordinal } };
}

function sourceOf({ survivor }: Transaction, { formation }: StoredState) {
  return survivor === undefined
    ? 'No surviving member has been chosen for the recovery yet.'
    : { survivor: survivor.name, maxLearners: formation.maxLearners };
}

/** Starts the safety backup if a store is known. If that backup fails, the old data still stays on the volumes. */
async function safetyBackupFacts(
  deps: RestoreDeps,
  observed: ClusterObservation,
  { state, uid }: Transaction,
  signal: AbortSignal,
): Promise<Partial<RestoreFacts>> {
  if (state !== 'BackingUp') {
    return {};
  }
  const { namespace, name: cluster, nowMs } = observed;
  const operationId = operationIdOf('before-restore', uid);
  const backup = await ensureSafetyBackup(
    { ...deps, observed },
    { namespace, cluster, operationId, templateName: undefined, isBeforeRestore: true, nowMs },
    signal,
  );
  return backup?.kind === 'under-way'
    ? { isSafetyBackupRunning: true, safetyBackupProblem: backup.problem }
    : {};
}
