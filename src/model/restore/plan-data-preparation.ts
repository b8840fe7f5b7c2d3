/** The states Preparing and BackingUp: a Job builds and verifies the data while the cluster keeps its own. */
import { abort, unlessAborted } from './abort.ts';
import { cutOver, type ServingJob, withServingJob } from './cutover-to-restored-data.ts';
import { checkLateSurvivors } from './plan-member-fencing.ts';
import { checkAgents, checkQuorumLoss, checkSpace, type Objection } from './preflight-checks.ts';
import type { RestoreAction, RestoreRequest, Running } from './state-machine-types.ts';
import { enter, finish, wait } from './state-transitions.ts';

export function planPreparing(running: Running): RestoreAction {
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
  const { active, cluster, isSafetyBackupRunning } = running;
  const objection = active.kind === 'New' ? undefined : objectionToCutover(running, request, job);
  if (objection !== undefined) {
    // Volumes cannot grow while members are fenced, and a dry run reports what would block the restore.
    const cannotWait =
      objection.reason === 'RestoreLacksRoom' && (active.isDryRun || active.kind === 'Survivor');
    return objection.isFinal || cannotWait
      ? abort(running, objection)
      : { kind: 'wait', progress: objection };
  }
  if (active.isDryRun) {
    const message = `${job.summary} All checks passed. Nothing was changed, because dryRun is set.`;
    return finish(running, 'DryRun', { reason: 'DryRun', message }, job.data);
  }
  // Without a quorum, no backup can be taken.
  if (active.state === 'Preparing' && active.kind === 'Replace' && cluster.quorum === 'serving') {
    return enter(running, 'BackingUp');
  }
  return active.state === 'BackingUp' && isSafetyBackupRunning
    ? wait('BackingUp', `Backing up the current data of ${cluster.name} before it is replaced.`)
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
    return { reason: 'ClusterHibernated', message };
  }
  return (
    checkQuorumLoss(request, cluster) ??
    checkLateSurvivors(running) ??
    checkAgents(request, cluster) ??
    checkSpace(cluster, job.data.bytes)
  );
}
