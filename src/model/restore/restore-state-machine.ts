/**
 * The state machine of restores and recoveries. It is pure: the facts go in, and one action comes out.
 *
 *                 (pending) ──────────────────────────────▶ Failed: nothing was changed
 *        Survivor │       │ New, Replace                       ▲
 *                 ▼       ▼                                    │ a check fails, the request is
 *           Fencing ──▶ Preparing ──▶ BackingUp ───────────────┘ cancelled, or time runs out
 *                         │    │          │
 *         New, on old     ▼    ▼          │
 *         volumes    Blocked ──▶ Seeding ◀┘
 *                                 │    └──────────▶ RollingBack ──▶ Failed: the old data is back
 *            ═══ commit point ════╪═══  the seed seals the formation record, and only then starts etcd
 *                                 ▼
 *                              Joining ──▶ Completed, or Failed if no member serves the restored cluster ID
 *
 * One restore runs at a time for each cluster. docs/contributing/agent-spec.md has the invariants.
 */

import { assertNever } from '../assert-never.ts';
import { abort, unlessAborted } from './abort.ts';
import { acceptOrRejectRequest } from './accept-or-reject-request.ts';
import {
  cutOver,
  planJoining,
  planRollingBack,
  planSeeding,
  type ServingJob,
  withServingJob,
} from './cutover-to-restored-data.ts';
import { awaitDelivery } from './deliver-restored-data.ts';
import { migrateLegacyRestoreState } from './migrate-legacy-restore-state.ts';
import { checkLateSurvivors, planFencing } from './plan-member-fencing.ts';
import {
  checkAgents,
  checkPause,
  checkQuorumLoss,
  checkReplacements,
  checkSpace,
  checkStatefulSet,
  type Objection,
} from './preflight-checks.ts';
import type { RestoreAction, RestoreFacts, RestoreRequest, Running } from './state-machine-types.ts';
import { enter, finish, wait } from './state-transitions.ts';

export function planRestores(facts: RestoreFacts): RestoreAction {
  const record = facts.stored.restores;
  if (record === undefined) {
    return { kind: 'write', change: { restores: migrateLegacyRestoreState(facts) } };
  }
  for (const request of facts.requests) {
    const admission = acceptOrRejectRequest(request, record, facts);
    if (admission.kind === 'decided') {
      return { kind: 'write', change: { restores: admission.record } };
    }
  }
  const { active } = record;
  if (active === undefined) {
    return { kind: 'wait' };
  }
  const request = facts.requests.find(({ uid }) => uid === active.uid);
  const running = { ...facts, record, active, request };
  return checkFormation(running) ?? advance(running);
}

function advance(running: Running): RestoreAction {
  const { state } = running.active;
  switch (state) {
    case 'Fencing':
      return planFencing(running);
    case 'Preparing':
    case 'BackingUp':
      return planPreparing(running);
    case 'Blocked':
    case 'Seeding':
      return planSeeding(running);
    case 'Joining':
      return planJoining(running);
    case 'RollingBack':
      return planRollingBack(running);
    default:
      return assertNever(state);
  }
}

/** Ends a restore if the formation record has changed in a way that the restore did not cause. */
function checkFormation(running: Running): RestoreAction | undefined {
  const { active, stored, cluster } = running;
  const { formation } = stored;
  const clusterId = formation.phase === 'Formed' ? formation.clusterId : undefined;
  const isExpected =
    active.cutover === undefined
      ? clusterId === active.from?.clusterId
      : active.state === 'RollingBack' || formation.generation === active.cutover.generation;
  return isExpected
    ? undefined
    : finish(running, 'Failed', {
        reason: 'OtherData',
        message: `The restore was abandoned, because ${cluster.name} received other data while the restore was running (the data now has generation ${formation.generation}).`,
      });
}

// The states Preparing and BackingUp: a Job builds the data and the seed downloads it, while the cluster keeps its own.

function planPreparing(running: Running): RestoreAction {
  const { request, cluster } = running;
  const needless = request && checkQuorumLoss(request, cluster);
  return unlessAborted(
    running,
    request === undefined || needless?.isFinal
      ? abort(running, needless ?? { reason: 'Cancelled', message: '' })
      : withServingJob(running, (job) => cutOverIfSafe(running, request, job)),
  );
}

function cutOverIfSafe(running: Running, request: RestoreRequest, job: ServingJob): RestoreAction {
  const { active, cluster, isSafetyBackupRunning, safetyBackupProblem = '' } = running;
  const objection = active.kind === 'New' ? undefined : objectionToCutover(running, request, job);
  if (objection !== undefined) {
    // Volumes cannot grow while members are fenced, and a dry run reports what would block the restore.
    const cannotWait =
      objection.reason === 'RestoreLacksRoom' && (active.isDryRun || active.kind === 'Survivor');
    return objection.isFinal || cannotWait
      ? abort(running, objection)
      : { kind: 'wait', progress: objection };
  }

  const delivering = awaitDelivery(running, job);
  if (delivering !== undefined) {
    return delivering;
  }

  if (active.isDryRun) {
    const message = `${job.summary} All checks passed. Nothing was changed, because dryRun is set.`;
    return finish(running, 'DryRun', { reason: 'DryRun', message }, job.data);
  }
  // Without a quorum, no backup can be taken.
  if (active.state === 'Preparing' && active.kind === 'Replace' && cluster.quorum === 'serving') {
    return enter(running, 'BackingUp');
  }
  const backingUp = `Backing up the current data of ${cluster.name} before it is replaced. ${safetyBackupProblem}`;
  return active.state === 'BackingUp' && isSafetyBackupRunning
    ? wait('BackingUp', backingUp.trim())
    : cutOver(running, job);
}

function objectionToCutover(
  running: Running,
  request: RestoreRequest,
  job: ServingJob,
): Objection | undefined {
  const { cluster, active } = running;
  if (!active.isDryRun && (cluster.size === 0 || (active.survivor?.ordinal ?? 0) >= cluster.size)) {
    const message = `${cluster.name} was scaled to ${cluster.size}. The restore continues when you scale it up.`;
    return checkStatefulSet(cluster) ?? { reason: 'ClusterHibernated', message };
  }
  return (
    checkQuorumLoss(request, cluster) ??
    checkLateSurvivors(running) ??
    checkAgents(request, cluster) ??
    checkPause(request, cluster) ??
    checkReplacements(cluster) ??
    checkSpace(cluster, job.data.bytes, active.delivery?.to)
  );
}
