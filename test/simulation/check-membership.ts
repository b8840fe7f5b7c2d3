/** Checks elections and membership changes (invariants 4, 5, 8 and 10). */
import { PROMOTION_LAG_MAX } from '../../src/agent/decide/timeouts.ts';
import { type EtcdId, quorumOf } from '../../src/model/member.ts';
import { type ConfChange, type Evidence, memberOf } from './etcd-log.ts';
import { describe } from './etcd-replication.ts';
import { type ClusterTruth, canExchange, type EtcdProc, isVoter, procOf, truthOf } from './etcd-state.ts';
import { holdsData, wasAlive } from './ground-truth.ts';
import { reportViolation } from './invariant.ts';
import { wasEver } from './kube-api.ts';
import { canDial, linkAgeStartMs } from './network.ts';
import { type FactOf, ordinalOf, type World } from './world.ts';

/** Checks leader completeness and election safety (raft §5): a leader has every acknowledged write. */
export function checkElection(world: World, proc: EtcdProc): void {
  if (world.isLossAllowed) {
    return;
  }
  const { committed } = truthOf(world, proc.dir.clusterId);
  const last = committed.length - 1;
  if (last >= 0 && proc.dir.log[last] !== committed[last]) {
    reportViolation('writesSurvive', `m${proc.ordinal} leads without ${committed.length} committed entries`);
  }
  const twin = world.etcd.procs.find(
    (other) =>
      other !== proc &&
      other.isLeader &&
      other.dir.clusterId === proc.dir.clusterId &&
      other.dir.term === proc.dir.term,
  );
  if (twin !== undefined) {
    reportViolation('writesSurvive', `m${proc.ordinal} and m${twin.ordinal} lead in one term`);
  }
}

/** Checks an applied membership change against the grounds of the agent that made it. */
export function checkMembershipChange(world: World, fact: FactOf<'changed'>): void {
  const { change, before, evidence } = fact;
  if (change.kind === 'add' && !change.member.isLearner && before.members.length > 0) {
    reportViolation('promotedAlive', `${change.member.peerUrls[0]} was added as a voter`);
  }
  if (evidence === null || change.kind === 'publish') {
    return;
  }
  if (change.kind === 'add') {
    checkJoin(world, ordinalOf(change.member.peerUrls[0] ?? '') ?? -1, evidence);
    return;
  }
  if (change.kind === 'update-url') {
    checkUrlUpdate(world, fact, change);
    return;
  }
  if (change.kind === 'promote') {
    checkPromotion(world, fact.cluster, change.id, evidence);
  } else {
    checkRemoval(world, fact, change.id, evidence);
  }
  if (isVoter(before, change.id) || change.kind === 'promote') {
    checkQuorumPreserved(world, fact, evidence);
  }
}

function checkJoin(world: World, ordinal: number, evidence: Evidence): void {
  if (!wasEver(world, evidence.sinceMs, (state) => ordinal < state.replicas)) {
    reportViolation('noLeaveUnscaled', `m${ordinal} was added although it is beyond the desired size`);
  }
}

/** Checks that only a voter's own agent updates its peer URL, and only to the URL of its Pod (F33). */
function checkUrlUpdate(
  world: World,
  { before, after, evidence }: FactOf<'changed'>,
  { id, peerUrl: url }: Extract<ConfChange, { kind: 'update-url' }>,
): void {
  const pod = world.kube.pods.find((candidate) => candidate.uid === evidence?.podUid);
  const isOwn = pod === undefined || pod.volume.data?.memberId === id;
  if (memberOf(before, id)?.isLearner === true) {
    const isStillLearner = memberOf(after, id)?.isLearner === true;
    reportViolation(
      'promotedAlive',
      `${id} got the URL ${url} as a learner${isStillLearner ? '' : ', and is a voter now'}`,
    );
  }
  if (!isOwn || ordinalOf(url) !== evidence?.ordinal) {
    reportViolation('quorumKept', `${evidence?.who} gave ${id} the URL ${url}`);
  }
}

function checkPromotion(world: World, cluster: ClusterTruth, id: EtcdId, evidence: Evidence): void {
  if (!wasAlive(world, cluster, id, evidence.sinceMs)) {
    reportViolation('promotedAlive', `${id} was promoted by ${evidence.who} while dead`);
  }
  // A write or two may arrive between the observations of the leader and the learner.
  if (!isReachable(world, cluster, id, evidence.sinceMs)) {
    reportViolation('promotedAlive', `${id} was promoted although no voter can dial it`);
  }
  if (evidence.lag > Number(PROMOTION_LAG_MAX) + 2 * world.etcd.writeWeight) {
    reportViolation('promotedAlive', `${id} was promoted ${evidence.lag} entries behind`);
  }
}

function isReachable(world: World, cluster: ClusterTruth, id: EtcdId, sinceMs: number): boolean {
  const proc = procOf(world, cluster.id, id);
  return (
    proc === undefined ||
    cluster.membership.voterIds.some((voterId) => {
      const voter = voterId === id ? undefined : procOf(world, cluster.id, voterId);
      return (
        voter !== undefined &&
        (canDial(world.network, voter.node, proc.node) ||
          linkAgeStartMs(world.network, voter.node, proc.node) >= sinceMs)
      );
    })
  );
}

/** Checks that the voters that are connected to the leader, or were at the time of the decision, form a quorum. */
function checkQuorumPreserved(world: World, fact: FactOf<'changed'>, evidence: Evidence): void {
  const { cluster, after, leader } = fact;
  const live = after.voterIds.filter((id) => isLinked(world, cluster, leader, id, evidence.sinceMs));
  if (live.length < quorumOf(after.voterIds.length)) {
    const who = `${evidence.who} (${evidence.reason})`;
    reportViolation('quorumKept', `${who} left ${live.length} live voters of ${describe(after)}`);
  }
}

function isLinked(
  world: World,
  cluster: ClusterTruth,
  leader: EtcdProc,
  id: EtcdId,
  sinceMs: number,
): boolean {
  if (id === leader.id) {
    return true;
  }
  const proc = procOf(world, cluster.id, id);
  if (proc === undefined || proc.isPaused) {
    return (cluster.lastAliveMs.get(id) ?? -1) >= sinceMs;
  }
  return canExchange(world, leader, proc) || linkAgeStartMs(world.network, leader.node, proc.node) >= sinceMs;
}

function checkRemoval(world: World, fact: FactOf<'changed'>, id: EtcdId, evidence: Evidence): void {
  const member = memberOf(fact.before, id);
  const ordinal = ordinalOf(member?.peerUrls[0] ?? '');
  if (member !== undefined && ordinal === undefined) {
    reportViolation(
      'noLeaveUnscaled',
      `${evidence.who} (${evidence.reason}) removed ${id}, which belongs to no ordinal`,
    );
  }
  const sizeSinceMs = evidence.sizeSinceMs ?? evidence.sinceMs;
  if (member === undefined || ordinal === undefined || isBeyondSize(world, ordinal, sizeSinceMs)) {
    return;
  }
  const isRemovedByEmptyPod =
    evidence.reason === 'LostIdentity' &&
    wasEver(world, evidence.sinceMs, (state) => state.pods[ordinal]?.uid === evidence.podUid) &&
    !holdsData(world.kube.pods.find((pod) => pod.uid === evidence.podUid)?.volume, id);
  // A learner that is down gives its slot to the members that wait. The voters hold all of its data.
  const isDeadLearner =
    evidence.reason === 'LearnerSilent' &&
    member.isLearner &&
    !wasAlive(world, fact.cluster, id, evidence.sinceMs);
  if (holdsData(world.kube.volumes[ordinal], id) && !isRemovedByEmptyPod && !isDeadLearner) {
    reportViolation(
      'noLeaveUnscaled',
      `${evidence.who} (${evidence.reason}) removed ${id}, whose data m${ordinal} still has`,
    );
  }
}

function isBeyondSize(world: World, ordinal: number, sinceMs: number): boolean {
  return wasEver(
    world,
    sinceMs,
    (state) => state.replicas > 0 && state.replicas <= ordinal && !state.isSetDeleting,
  );
}
