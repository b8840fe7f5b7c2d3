/** Decides whether a request starts, waits or is rejected. Nothing in the cluster has been changed at this point. */
import type { Problem } from '../problem-reason-and-message.ts';
import type { FinishedRestore, RestoreRecord, Transaction } from '../restore-progress-record.ts';
import {
  checkAgents,
  checkQuorumLoss,
  checkStatefulSet,
  checkSurvivors,
  type Objection,
} from './preflight-checks.ts';
import type { Progress, RestoreFacts, RestoreRequest } from './state-machine-types.ts';
import { finishedEntry, withFinished } from './state-transitions.ts';

type Admission =
  /** The request is running, or has finished. */
  | { readonly kind: 'known' }
  /** An earlier object with the same name and spec has already run, failed or been cancelled. */
  | { readonly kind: 'repeated'; readonly earlier: FinishedRestore }
  | { readonly kind: 'pending'; readonly progress: Progress }
  /** The request starts or is rejected once this record is written. */
  | { readonly kind: 'decided'; readonly record: RestoreRecord };

/** Limits the wait, so that a forgotten request cannot replace live data when its obstacle disappears much later. */
const PENDING_HOURS_MAX = 24;

export function acceptOrRejectRequest(
  request: RestoreRequest,
  record: RestoreRecord,
  facts: RestoreFacts,
): Admission {
  const { active, history } = record;
  const isKnown = [active, ...history].some((each) => each?.uid === request.uid);
  if (isKnown || request.result !== undefined) {
    return { kind: 'known' };
  }
  const earlier = history.findLast(
    ({ name, specDigest }) => name === request.name && specDigest === request.specDigest,
  );
  if (earlier !== undefined && !request.isDryRun) {
    return { kind: 'repeated', earlier };
  }
  const objection = objectionTo(request, record, facts);
  if (objection === undefined) {
    return { kind: 'decided', record: { ...record, active: transactionOf(request, record, facts) } };
  }
  const failure = failureOf(objection, request, facts.nowMs);
  return failure === undefined
    ? { kind: 'pending', progress: objection }
    : {
        kind: 'decided',
        record: withFinished(record, finishedEntry(request, 'Failed', failure, facts.nowMs)),
      };
}

/** Returns why a pending request fails, or undefined if it keeps waiting for `objection` to be resolved. */
export function failureOf<P extends Problem>(
  objection: P & Pick<Objection, 'isFinal'>,
  request: RestoreRequest,
  nowMs: number,
): P | Progress | undefined {
  if (request.isCancelled) {
    return {
      reason: 'Cancelled',
      message: 'The restore was cancelled before it started. Nothing was changed.',
    };
  }
  if (request.defect !== undefined || objection.isFinal) {
    return request.defect ?? objection;
  }
  return nowMs - request.createdAtMs > PENDING_HOURS_MAX * 3_600_000
    ? {
        reason: 'TimedOut',
        message: `The restore could not start within ${PENDING_HOURS_MAX} hours. Nothing was changed. ${objection.message}`,
      }
    : undefined;
}

function objectionTo(
  request: RestoreRequest,
  record: RestoreRecord,
  facts: RestoreFacts,
): Objection | undefined {
  const { cluster } = facts;
  if (request.isCancelled || request.defect !== undefined) {
    return request.defect ?? { reason: 'Cancelled', message: '' };
  }
  if (record.active !== undefined) {
    const message = `Waiting for the restore ${record.active.name} of ${cluster.name} to finish.`;
    return { reason: 'AnotherRestore', message };
  }
  if (request.kind === 'New') {
    return request.obstacle;
  }
  return (
    checkTarget(request, record, facts) ??
    checkQuorumLoss(request, cluster) ??
    request.obstacle ??
    (request.kind === 'Survivor' ? checkSurvivors(request, cluster) : undefined) ??
    checkAgents(request, cluster)
  );
}

function checkTarget(
  { expectedClusterId, isDryRun }: RestoreRequest,
  { isHistoryIncomplete }: RestoreRecord,
  { stored: { formation }, cluster }: RestoreFacts,
): Objection | undefined {
  const { name, size, belongsToSource, isSuperseded } = cluster;
  if (belongsToSource) {
    const message = `${name} is in a migration, and shares its data with the members of the source. Nothing was changed. Finish the migration first, or restore into a new cluster. If the quorum is lost, try again after a minute.`;
    return { reason: 'ClusterMigrating', message, isFinal: true };
  }
  if (isSuperseded && !isDryRun) {
    // The restored data would have a new cluster ID, to which the mark does not apply.
    const message = `Another cluster has taken over from ${name}. Nothing was changed. To fail back, delete ${name}, and restore into a new cluster with takeOver. To keep using ${name}, run the command in its condition Superseded first.`;
    return { reason: 'ClusterSuperseded', message, isFinal: true };
  }

  if (formation.phase !== 'Formed') {
    return { reason: 'ClusterForming', message: `Waiting for ${name} to form before its data is replaced.` };
  }
  const { clusterId } = formation;
  if (expectedClusterId !== undefined && BigInt(`0x${expectedClusterId}`) !== BigInt(`0x${clusterId}`)) {
    const message = `This restore is for cluster ID ${expectedClusterId}, but ${name} has the ID ${clusterId}. Nothing was changed. To replace the current data, create a restore with spec.clusterID: "${clusterId}".`;
    return { reason: 'ClusterIDMismatch', message, isFinal: true };
  }
  if (expectedClusterId === undefined && isHistoryIncomplete && !isDryRun) {
    const message = `The record of earlier restores of ${name} is incomplete, so this restore may have run before. Nothing was changed. To replace the current data, create a restore with spec.clusterID: "${clusterId}".`;
    return { reason: 'HistoryUnknown', message, isFinal: true };
  }
  const message = `${name} is hibernated. The restore starts when you scale it up.`;
  return size === 0 && !isDryRun
    ? (checkStatefulSet(cluster) ?? { reason: 'ClusterHibernated', message })
    : undefined;
}

function transactionOf(request: RestoreRequest, record: RestoreRecord, facts: RestoreFacts): Transaction {
  const { name, uid, specDigest, kind, isDryRun } = request;
  const { stored, cluster, nowMs } = facts;
  const { formation } = stored;
  const { survivors, workload } = cluster;
  const now = new Date(nowMs).toISOString();
  return {
    name,
    uid,
    specDigest,
    kind,
    startedAt: now,
    since: now,
    offered: [],
    ...(isDryRun ? { isDryRun } : {}),
    // A raft entry raises the revision by at most one, so the second term is an upper bound even if no member responds.
    revisionFloor: Math.max(cluster.revision, record.revisionFloor + cluster.appliedIndex),
    ...(formation.phase === 'Formed'
      ? { from: { clusterId: formation.clusterId, generation: formation.generation } }
      : {}),
    ...(kind === 'Survivor'
      ? {
          state: 'Fencing',
          fenced: survivors.map((survivor) => survivor.name),
          ...(workload && { workload }),
        }
      : { state: 'Preparing' }),
  };
}
