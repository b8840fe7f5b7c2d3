/** The checks that run before a member is stopped. They run at the start and again before the cutover. */
import { NEWEST } from '../surviving-member.ts';
import type { ClusterFacts, Progress, RestoreRequest } from './state-machine-types.ts';

/** A reason not to proceed. Unless it is final, the restore waits until it is resolved. */
export type Objection = Progress & { readonly isFinal?: true };

/** A recovery of a cluster that has a quorum, or can get one back, could only lose data. */
export function checkQuorumLoss(request: RestoreRequest, cluster: ClusterFacts): Objection | undefined {
  if (!request.requiresQuorumLoss) {
    return undefined;
  }
  if (cluster.quorum === 'serving') {
    const message = `${cluster.name} has a quorum, so it was not recovered. Nothing was changed.`;
    return { reason: 'QuorumServes', message, isFinal: true };
  }
  if (cluster.quorum === 'unclear') {
    const message = `Members of ${cluster.name} are starting or may still serve clients. The recovery waits until the quorum is known to be lost. If a node was lost, Kubernetes notices within a minute.`;
    return { reason: 'MembersReady', message };
  }
  const usable = cluster.survivors
    .filter(
      ({ isFenced, rolledBackFrom, isCopy, isDisputed }) =>
        isFenced && rolledBackFrom === undefined && !isCopy && !isDisputed,
    )
    .map(({ name }) => name);
  if (request.survivor === NEWEST && usable.length >= cluster.quorumSize) {
    const message = `${usable.join(', ')} have their data and can form a quorum, so they resume without any loss. To recover anyway, name one of them as the survivor (the member whose data is used).`;
    return { reason: 'QuorumLeft', message, isFinal: true };
  }
  return undefined;
}

export function checkSurvivors(
  { survivor = NEWEST }: Pick<RestoreRequest, 'survivor'>,
  { name, survivors }: ClusterFacts,
): Objection | undefined {
  if (survivors.length === 0) {
    const message = `No member of ${name} that has usable data responds. Start the Pod of such a member, or restore a backup.`;
    return { reason: 'NobodyHeard', message };
  }

  const unreported = survivors.filter(({ last }) => last === undefined).map((each) => each.name);
  return checkLogEnds(unreported.filter((each) => survivor === NEWEST || each === survivor));
}

export function checkLogEnds(unreported: readonly string[]): Objection | undefined {
  return unreported.length === 0
    ? undefined
    : {
        reason: 'AgentsNotReady',
        message: `Waiting for ${unreported.join(', ')} to report the last entry of the raft log, which shows how recent the data is. This takes seconds, or minutes if etcd fails to start. An agent of an older release may never report it.`,
      };
}

/** Without a StatefulSet, the size is 0, although the cluster was not scaled down. */
export function checkStatefulSet({ name, isStatefulSetMissing }: ClusterFacts): Objection | undefined {
  const message = `The StatefulSet ${name} does not exist. The restore waits until the StatefulSet is created again. If this persists, run: kubectl etcd why ${name}`;
  return isStatefulSetMissing && { reason: 'AgentsNotReady', message };
}

export function checkAgents({ kind }: RestoreRequest, cluster: ClusterFacts): Objection | undefined {
  // A recovery cannot wait for lost members. Their agents read the record when they return.
  const outdated = kind === 'Replace' ? cluster.members.filter(({ canRestore }) => !canRestore) : [];
  if (outdated.length > 0) {
    const message = `Waiting for the agents of ${namesOf(outdated)} to be upgraded. Older agents cannot quarantine their data for a restore.`;
    return { reason: 'AgentsNotReady', message };
  }
  const unstoppable = cluster.members.filter(({ runs, canStopEtcd }) => runs !== 'nothing' && !canStopEtcd);
  if (cluster.isEphemeral && unstoppable.length > 0) {
    const message = `The agents of ${namesOf(unstoppable)} do not respond or are too old to stop etcd. Deleting these Pods would delete their ephemeral data, so the restore waits. If the agents cannot be upgraded, save the data with etcdctl and restore into a new cluster.`;
    return { reason: 'AgentsNotReady', message };
  }
  return undefined;
}

/** The published password would stop working. A recovery does not wait, because its cluster serves no client. */
export function checkPause(
  { kind }: RestoreRequest,
  { name, isAuthPaused }: ClusterFacts,
): Objection | undefined {
  const message = `${name} is paused, and its users and passwords may differ from its spec. Set spec.pause to false, so that the operator can set them in the restored data.`;
  return kind === 'Replace' && isAuthPaused ? { reason: 'ClusterPaused', message } : undefined;
}

/** The cutover deletes Pods. A cluster that serves must not be stopped unless they can come back. */
export function checkReplacements({
  quorum,
  members,
  replacementProblem,
}: ClusterFacts): Objection | undefined {
  const deletesPods = members.some(({ runs, canStopEtcd }) => runs !== 'nothing' && !canStopEtcd);
  if (quorum === 'lost' || !deletesPods || replacementProblem === undefined) {
    return undefined;
  }
  const message = `The members are not stopped yet, because they might not start again: ${replacementProblem}. Wait for the rollout, or correct or revert the last edit of the cluster. The cluster must not be paused for that.`;
  return { reason: 'AgentsNotReady', message };
}

/** The old data stays on each volume, so the restored data must fit in addition to it. */
export function checkSpace(
  { name, members, quorum }: ClusterFacts,
  bytes: number,
  recipient?: string,
): Objection | undefined {
  // There are no reports yet if the operator or the members have just started. The Pods of lost nodes stop being ready
  // within a minute.
  const mayReport = quorum === 'unclear' || members.some(({ runs }) => runs === 'unknown');
  if (mayReport && members.every(({ spareBytes }) => spareBytes === undefined)) {
    const message = `Waiting for the agents of ${name} to report their free disk space.`;
    return { reason: 'AgentsNotReady', message };
  }
  // The recipient of the download has passed this check, and the download now uses that space.
  const short = members.filter((member) => member.name !== recipient && (member.spareBytes ?? bytes) < bytes);
  const missing = Math.max(...short.map(({ spareBytes = 0 }) => bytes - spareBytes));
  return short.length === 0
    ? undefined
    : {
        reason: 'RestoreLacksRoom',
        message: `The restored data (${Math.ceil(bytes / 1e6)} MB) does not fit on the volumes of ${namesOf(short)} in addition to the current data. Increase spec.storage.size by at least ${Math.ceil(missing / 2 ** 30)}Gi.`,
      };
}

function namesOf(members: readonly { readonly name: string }[]): string {
  return members.map(({ name }) => name).join(', ');
}
