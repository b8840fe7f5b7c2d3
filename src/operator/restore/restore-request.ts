/** Translates an EtcdRestore into a request for the state machine. */
import type { Objection } from '../../model/restore/preflight-checks.ts';
import type { Progress, RestoreRequest, StoredState } from '../../model/restore/state-machine-types.ts';
import { type CachedRestore, isFinished, specDigestOf } from '../../resources/read/parse-restore-resource.ts';

/**
 * Builds the request. `objection` is a problem that the operator found outside the object, such as a missing backup.
 */
export function requestOf(restore: CachedRestore, objection: Objection | undefined): RestoreRequest {
  const { name, uid, spec, status, createdAtMs, isDeleted, isOwnedByCluster } = restore;
  const { survivor } = spec;
  return {
    name,
    uid,
    createdAtMs,
    survivor,
    specDigest: specDigestOf(spec),
    kind: survivor === undefined ? (spec.restoreType ?? 'New') : 'Survivor',
    isDryRun: spec.dryRun === true,
    isCancelled: isDeleted,
    // Recoveries that a format 1 operator created lack the field.
    requiresQuorumLoss: survivor !== undefined || spec.requireQuorumLoss === true || isOwnedByCluster,
    expectedClusterId: spec.clusterID,
    defect: defectOf(restore) ?? (objection?.isFinal ? objection : undefined),
    obstacle: objection,
    result: resultOf(restore),
    format1Data: { revision: status.restoredRevision ?? 0, bytes: status.restoredSize ?? 0 },
  };
}

/** Returns why the restore cannot run. The state machine uses this only if the restore is not in its record. */
function defectOf({ invalid, status, spec }: CachedRestore): Progress | undefined {
  if (invalid !== undefined) {
    return { reason: 'SpecInvalid', message: `${invalid}.` };
  }
  return status.state === undefined
    ? undefined
    : {
        reason: 'ClusterDeleted',
        message: `The EtcdCluster ${spec.clusterName}, or its formation record (ConfigMap ${spec.clusterName}-formation), was deleted while the restore ran.`,
      };
}

function resultOf(restore: CachedRestore): RestoreRequest['result'] {
  if (!isFinished(restore)) {
    return undefined;
  }
  const { phase, conditions: [ready] = [] } = restore.status;
  const completed = restore.spec.dryRun === true ? 'DryRun' : 'Completed';
  return {
    outcome: phase === 'Completed' ? completed : 'Failed',
    reason: ready?.reason ?? '',
    at: new Date(Date.parse(ready?.lastTransitionTime ?? '') || restore.createdAtMs).toISOString(),
  };
}

/**
 * A restore of type New may only fill a cluster that was created for it and has never been offered data.
 * `creator` is the name of the EtcdRestore in the cluster's annotation.
 */
export function nameConflictOf(
  { name, spec, status }: CachedRestore,
  creator: string | undefined,
  stored: StoredState | undefined,
): Objection | undefined {
  if (spec.restoreType === 'Replace') {
    return undefined;
  }
  const { clusterName } = spec;
  const phase = stored?.formation.phase;
  if (creator === undefined || phase === 'Formed') {
    const message = `The EtcdCluster ${clusterName} already exists. Change spec.clusterName, or set spec.restoreType to Replace.`;
    return { reason: 'NameTaken', message, isFinal: true };
  }
  if (creator === name && status.backup === undefined && (spec.restoreSecrets || spec.clusterOverrides)) {
    const message = `restoreSecrets and clusterOverrides must take effect before the EtcdCluster ${clusterName} is created, but it already exists. Delete it, and restore again under a new name.`;
    return { reason: 'NameTaken', message, isFinal: true };
  }
  return creator === name && stored?.source === undefined && phase !== 'Forming'
    ? undefined
    : {
        reason: 'NameTaken',
        message: `The EtcdCluster ${clusterName} was created for an earlier EtcdRestore ${creator}. If that restore has failed, delete the EtcdCluster, and this restore creates it again.`,
      };
}
