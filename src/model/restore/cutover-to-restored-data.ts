/** The cutover to the restored data, and the states after it: Blocked, Seeding, Joining and RollingBack. */

import { ordinalOfPodName } from '../member-names-and-urls.ts';
import { isSameSelection, lineageAfter } from '../restore-progress-record.ts';
import type { RestoredDataLocation } from '../restored-data-location.ts';
import { abort, unlessAborted } from './abort.ts';
import { membersToStop } from './members-to-stop.ts';
import type { JobFacts, RestoreAction, Running } from './state-machine-types.ts';
import { enter, finish, isOverdue, minutesMaxOf, wait } from './state-transitions.ts';

export type ServingJob = Extract<JobFacts, { kind: 'serving' }>;

/** Each eviction of the Job's Pod adds a copy to the record. */
const OFFERS_MAX = 20;

/** Keeps a Job running, pins its first selection, and calls `next` once a Job serves the selected data. */
export function withServingJob(running: Running, next: (job: ServingJob) => RestoreAction): RestoreAction {
  const { job, request, active } = running;
  const selection = 'selection' in job ? job.selection : undefined;
  if (selection !== undefined && active.selection === undefined) {
    return enter(running, active.state, { selection });
  }
  if (
    job.kind === 'serving' &&
    active.selection &&
    !(selection && isSameSelection(selection, active.selection))
  ) {
    // The next Job starts with the pinned selection.
    return { kind: 'stop-job' };
  }
  switch (job.kind) {
    case 'absent':
      return request?.obstacle === undefined
        ? { kind: 'start-job' }
        : { kind: 'wait', progress: request.obstacle };
    case 'obsolete':
      return { kind: 'stop-job' };
    case 'working':
      return { kind: 'wait', progress: job.progress };
    case 'failed':
      return abort(running, job.failure);
    case 'serving':
      return next(job);
  }
}

/** Offers the data to the seed. An existing cluster starts a new generation, and its members quarantine their data. */
export function cutOver(running: Running, job: ServingJob): RestoreAction {
  const { active, stored, cluster, nowMs } = running;
  const { clusterUid, maxLearners, phase } = stored.formation;
  const { from, survivor } = active;
  const generation = stored.formation.generation + (from === undefined ? 0 : 1);
  const { members, quorum, workload } = cluster;
  const podUids = members.map(({ uid }) => uid);
  const fields = {
    cutover: { generation, hadQuorum: quorum === 'serving', podUids },
    ...(from && workload && { workload }),
    offered: [job.data],
  };
  // The first member is the usual seed, but another one has received the data if the first did not respond.
  const recipient = ordinalOfPodName(cluster.name, active.delivery?.to ?? '') ?? 0;
  const seed = survivor?.ordinal ?? (recipient > 0 && recipient < cluster.size ? recipient : undefined);
  const source: RestoredDataLocation = {
    generation,
    by: active.uid,
    ...locationOf(job),
    ...(seed !== undefined && { seed }),
    ...(from === undefined ? {} : { replaces: { ...from, at: new Date(nowMs).toISOString() } }),
  };
  return from === undefined
    ? enter(running, phase === 'Blocked' ? 'Blocked' : 'Seeding', fields, { source })
    : enter(running, 'Seeding', fields, {
        source,
        formation: { phase: 'Unformed', clusterUid, generation, maxLearners, discarding: true },
      });
}

function locationOf({
  url,
  listSha256,
  data,
}: ServingJob): Pick<RestoredDataLocation, 'url' | 'listSha256' | 'bytes'> {
  return { url, listSha256, bytes: data.bytes };
}

export function planSeeding(running: Running): RestoreAction {
  const { active, stored, cluster } = running;
  const { formation } = stored;
  if (formation.phase === 'Formed') {
    return recordCommit(running, formation.clusterId);
  }
  const state = formation.phase === 'Blocked' ? 'Blocked' : 'Seeding';
  if (state !== active.state) {
    return enter(running, state);
  }
  // An agent of format 1 starts etcd before it seals the record. A rollback would then drop acknowledged writes.
  const isAboutToSeal = cluster.members.some(
    ({ runs }) => typeof runs === 'object' && runs.generation === formation.generation,
  );
  return isAboutToSeal && formation.phase === 'Forming' && !isOverdue(running)
    ? wait('Seeding', 'The seed (first member) has started etcd on the restored data.')
    : unlessAborted(
        running,
        withServingJob(running, (job) => continueOffering(running, job)),
      );
}

function continueOffering(running: Running, job: ServingJob): RestoreAction {
  const { active, stored, cluster } = running;
  const { source } = stored;
  if (source !== undefined && (source.url !== job.url || source.listSha256 !== job.listSha256)) {
    const offered = [...active.offered, job.data];
    return offered.length > OFFERS_MAX
      ? abort(running, { reason: 'JobFailed', message: `The restore Job was restarted ${OFFERS_MAX} times.` })
      : enter(running, active.state, { offered }, { source: { ...source, ...locationOf(job) } });
  }
  if (active.state === 'Blocked') {
    const message = `The volumes of ${cluster.name} hold data of an earlier cluster. The restore continues when you discard that data; the EtcdCluster's status has the command.`;
    return wait('FormationBlocked', message);
  }
  const stopping = membersToStop(running).map(({ name }) => name);
  return stopping.length > 0
    ? wait('MembersStop', `Waiting for ${stopping.join(', ')} to stop etcd and quarantine the old data.`)
    : wait('Seeding', 'Waiting for the first member to start on the restored data.');
}

/** The seed has sealed the record. Only a cluster ID that this restore produced counts as its commit. */
function recordCommit(
  running: Running,
  clusterId: NonNullable<ServingJob['data']['clusterId']>,
): RestoreAction {
  const { active, cluster } = running;
  const copy =
    active.offered.find((each) => each.clusterId === clusterId) ??
    // A Job of format 1 does not report the ID. Adoption is the only other way to seal the record, and needs Blocked.
    active.offered.findLast((each) => each.clusterId === undefined && active.state === 'Seeding');
  if (copy === undefined) {
    const message = `Nothing was restored: ${cluster.name} adopted the existing data of cluster ${clusterId}. To replace that data, use restoreType Replace.`;
    return finish(running, 'Failed', { reason: 'OtherData', message });
  }
  const revisionFloor = Math.max(active.revisionFloor, copy.startRevision);
  const lineage = { clusterId, ...lineageAfter(running.record, active, copy) };
  const record = { ...running.record, revisionFloor, lineage };
  return enter({ ...running, record }, 'Joining', { committed: { ...copy, clusterId } });
}

/** After the commit point, clients may have written. A cancellation or a timeout only ends the wait. */
export function planJoining(running: Running): RestoreAction {
  const { active, cluster, request } = running;
  const clusterId = active.committed?.clusterId ?? '';
  const isServing = cluster.servedClusterIds.includes(clusterId);
  const mustEnd = request === undefined || request.isCancelled || isOverdue(running);
  const { revision, parent } = active.committed ?? {};
  const backup =
    parent === undefined ? 'the data of the backup' : `revision ${revision} of backup history ${parent}`;
  const data = active.survivor === undefined ? backup : `the data of ${active.survivor.name}`;
  const serves = `${cluster.name} serves ${data} as cluster ${clusterId}.`;
  const missing = cluster.incomplete === undefined ? '' : ` Still waiting: ${cluster.incomplete}.`;
  if (isServing && (mustEnd || missing === '')) {
    return finish(running, 'Completed', { reason: 'Completed', message: `${serves}${missing}` });
  }
  if (isServing) {
    // The edits that have waited are rolled out now, so the recorded StatefulSet would become outdated.
    const { workload, ...rest } = active;
    return workload === undefined
      ? wait('QuorumServes', `${serves}${missing}`)
      : enter({ ...running, active: rest }, 'Joining');
  }
  if (!mustEnd) {
    return wait('MembersJoin', 'The restore is committed. Waiting for the first member to serve.');
  }
  const when = isOverdue(running) ? `after ${minutesMaxOf(active)} minutes` : 'yet';
  const message = `The restore was committed as cluster ${clusterId}, but no member serves ${when}.${missing} The restore is not rolled back, because clients may already have written to the restored cluster. Any old data is in quarantine/ on the volumes.`;
  return finish(running, 'Failed', { reason: 'NotServing', message });
}

/** The record already names the old cluster again, and the agents move the data back without further help. */
export function planRollingBack(running: Running): RestoreAction {
  const { active, cluster } = running;
  const isServing = cluster.servedClusterIds.includes(active.from?.clusterId ?? '');
  // A cluster that had no quorum before the restore does not get one from the rollback.
  const isDone = membersToStop(running).length === 0 && (isServing || active.cutover?.hadQuorum !== true);
  if (!isDone && !isOverdue(running)) {
    return wait('TakingBack', 'The restore is being rolled back. The members return to their previous data.');
  }
  const result = isServing ? 'serves its previous data' : 'is back on its previous data, and has no quorum';
  const message = `${active.failure?.message ?? ''} The restore was rolled back: ${cluster.name} ${result}.`;
  return finish(running, 'Failed', { reason: 'TakenBack', message: message.trim() });
}
