/** Gathers what the state machine needs to know about a cluster's restores. */

import { RESTORE_ANNOTATION } from '../../api/annotations.ts';
import { ETCD_BACKUP } from '../../api/own-kinds.ts';
import type { Transaction } from '../../model/restore-record.ts';
import type { RestoreBlueprint } from '../../resources/restore/restore-job.ts';
import type { Objection } from '../../restore/checks.ts';
import type { RestoreFacts, StoredState } from '../../restore/facts.ts';
import { readBackup } from '../backups/read-backup.ts';
import { occasionOf } from '../last-backups/judge-last-backup.ts';
import { makeLastBackup } from '../last-backups/make-last-backup.ts';
import type { ClusterObservation } from '../observe/observe-cluster.ts';
import { clusterFactsOf } from './cluster-facts.ts';
import { restoreBlueprint } from './job-blueprint.ts';
import { type CachedRestore, isFinished } from './read-restore.ts';
import { nameConflictOf, requestOf } from './request-of.ts';
import { type RestoreDeps, valueOrRetry } from './restore-deps.ts';
import { observeRestoreJob } from './restore-jobs.ts';
import { type ChosenBackup, chosenBackup } from './restore-source-of.ts';

export type Gathered = {
  readonly facts: RestoreFacts;
  /** The object of the running restore, and its Job or the reason why none can be built. */
  readonly running?: { readonly restore: CachedRestore; readonly blueprint: RestoreBlueprint | string };
};

type Scene = {
  readonly observed: ClusterObservation;
  readonly stored: StoredState;
  readonly restores: readonly CachedRestore[];
};

export async function gatherFacts(deps: RestoreDeps, scene: Scene, signal: AbortSignal): Promise<Gathered> {
  const { observed, stored, restores } = scene;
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
    ...{ nowMs: observed.nowMs, stored, requests, cluster: clusterFactsOf(observed) },
    ...{ job: { kind: 'absent' }, isSafetyBackupRunning: false },
  };
  const index = restores.findIndex(({ uid }) => uid === active?.uid);
  const restore = restores[index];
  if (active === undefined || restore === undefined) {
    return { facts };
  }
  const found = backups[index] ?? sourceOf(active, stored);
  const source = typeof found === 'object' && 'reason' in found ? found.message : found;
  const { settings } = deps;
  const blueprint =
    typeof source === 'string' ? source : restoreBlueprint({ restore, active, observed, source, settings });
  return {
    facts: {
      ...facts,
      job: await observeRestoreJob(deps, { restore, active, blueprint, nowMs: observed.nowMs }, signal),
      isSafetyBackupRunning:
        !restore.isDeleted && (await isSafetyBackupRunning(deps, observed, active, signal)),
    },
    running: { restore, blueprint },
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
    return chosenBackup(spec, undefined);
  }
  const outcome = await reader.read(ETCD_BACKUP, { namespace, name: spec.backupName }, signal);
  const found = valueOrRetry(`EtcdBackup ${spec.backupName}`, outcome);
  return chosenBackup(spec, found && readBackup(found));
}

function sourceOf({ survivor }: Transaction, { formation }: StoredState) {
  return survivor === undefined
    ? 'No survivor has been chosen yet.'
    : { survivor: survivor.name, maxLearners: formation.maxLearners };
}

/** Starts the safety backup if a store is known. If that backup fails, the old data still stays on the volumes. */
async function isSafetyBackupRunning(
  deps: RestoreDeps,
  { namespace, name: cluster, nowMs }: ClusterObservation,
  { state, uid }: Transaction,
  signal: AbortSignal,
): Promise<boolean> {
  if (state !== 'BackingUp') {
    return false;
  }
  const occasion = occasionOf('before-restore', uid);
  const backup = await makeLastBackup(deps, { namespace, cluster, occasion, like: undefined, nowMs }, signal);
  return backup?.kind === 'under-way';
}
