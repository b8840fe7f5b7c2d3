import type { Decision } from '../../../model/decision.ts';
import type { EtcdStatus } from '../../../model/local-etcd.ts';
import { isStarted, learnersOf, votersOf } from '../../../model/member.ts';
import { isOwnPodStaying, type MemberView, waitedMs } from '../../../model/member-view.ts';
import { isListedAs, memberNameOf, ordinalOfMember, ordinalOfPeerUrl } from '../../../model/naming.ts';
import { stayOut, wait } from '../because.ts';
import { isNotedAsRemoved, noteRemoval } from '../data/removed-data.ts';
import { PATIENCE_MS, PROMOTION_LAG_MAX } from '../patience.ts';
import { markerOf, recordOf } from '../startup/ownership.ts';
import { findQuorum, type Quorum } from './quorum.ts';

/**
 * Promote this member, which alone can see that its own etcd is alive: etcd itself promotes a dead
 * learner without complaint (F29).
 */
export function decidePromotion(view: MemberView, status: EtcdStatus): Decision {
  const going = whyGoing(view);
  if (going !== undefined) {
    return going;
  }
  const finding = findQuorum(view.voters);
  if (!finding.found) {
    return { ...finding.wait, stage: 'catching-up' };
  }
  const { quorum } = finding;
  const misfit = misfitOf(view, quorum, status);
  if (misfit !== undefined) {
    return misfit;
  }
  const lag = quorum.leader.raftIndex - status.raftAppliedIndex;
  if (lag > PROMOTION_LAG_MAX) {
    return wait(
      'catching-up',
      'CatchingUp',
      `${lag} raft entries behind the leader; becoming a voter within ${PROMOTION_LAG_MAX}.`,
    );
  }
  return (
    reachableByVoter(view, quorum) ??
    holdDoor(view, quorum) ??
    promotionTurn(view, quorum, status) ?? {
      kind: 'promote-self',
      stage: 'promoting',
      reason: 'CaughtUp',
      message: `Caught up to ${lag < 0n ? 0n : lag} entries behind the leader; becoming a voter.`,
      memberId: status.memberId,
      leaderUrl: quorum.leader.clientUrl,
    }
  );
}

/** A voter whose Pod ends right away costs the others the quorum that they had without it. */
function whyGoing({ intent, self }: MemberView): Decision | undefined {
  if (!intent.known) {
    // A Pod is not deleted while the API is away, and those that leave may wait for this very vote.
    return undefined;
  }
  if (self.ordinal >= intent.value.replicas) {
    return stayOut(
      'ScaledAway',
      `Still a learner, and the cluster is scaled to ${intent.value.replicas}; not becoming a voter.`,
    );
  }
  return isOwnPodStaying(intent.value, self)
    ? undefined
    : wait(
        'catching-up',
        'PodSuperseded',
        'Still a learner, and its Pod is being deleted; its successor becomes a voter.',
      );
}

/**
 * What the voters say of this member may differ from what its own etcd knows: it was promoted or removed a
 * moment ago, or it started under the ID of a member whose name led here (F34).
 */
function misfitOf(view: MemberView, quorum: Quorum, status: EtcdStatus): Decision | undefined {
  const listed = quorum.members.find((member) => member.id === status.memberId);
  if (listed === undefined) {
    const marker = markerOf(view);
    if (marker !== undefined && !isNotedAsRemoved(marker, status.memberId)) {
      return { ...noteRemoval(marker, status.memberId), stage: 'catching-up' };
    }
    return wait(
      'catching-up',
      'RemovedData',
      `The voters do not list ${status.memberId} any more; its etcd stops by itself.`,
    );
  }
  if (!isListedAs(view.self.names, view.self.ordinal, listed)) {
    return wait(
      'catching-up',
      'PeerMisdirected',
      `etcd runs as ${status.memberId}, which is registered under ${listed.peerUrls.join(', ')}; not becoming a voter in its place.`,
    );
  }
  return listed.isLearner
    ? undefined
    : wait('promoting', 'CaughtUp', 'Promoted; its own etcd has not applied that yet.');
}

/** Streams are dialled by the joiner, so being fed does not prove that a voter can dial it (F31, F59). */
function reachableByVoter(view: MemberView, quorum: Quorum): Decision | undefined {
  const voters = new Set(votersOf(quorum.members).map((voter) => ordinalOfMember(view.self.names, voter)));
  const reached = view.siblings.some(
    (sibling) =>
      voters.has(sibling.ordinal) && sibling.agent.kind === 'answers' && sibling.agent.canReachMe === true,
  );
  return reached
    ? undefined
    : wait(
        'promoting',
        'VoterCannotReachMe',
        'Caught up, but no voter could dial this member yet; not becoming a voter.',
      );
}

/** The first promotion shuts the door for 5 s, so siblings that are there register first. */
function holdDoor(view: MemberView, quorum: Quorum): Decision | undefined {
  const record = recordOf(view);
  if (!view.intent.known || record === undefined || learnersOf(quorum.members).length >= record.maxLearners) {
    return undefined;
  }
  const { replicas } = view.intent.value;
  const listed = new Set(quorum.members.map((member) => ordinalOfMember(view.self.names, member)));
  const missing = view.siblings.filter(
    (sibling) =>
      sibling.ordinal < replicas &&
      !listed.has(sibling.ordinal) &&
      sibling.pod.known &&
      sibling.pod.value.kind === 'present' &&
      !sibling.pod.value.deleting,
  );
  return missing.length > 0 && waitedMs(view, 'promoting') < PATIENCE_MS.door
    ? wait(
        'promoting',
        'HoldingDoor',
        `Caught up; holding the door for ${missing.map((sibling) => memberNameOf(view.self.names, sibling.ordinal)).join(', ')}.`,
      )
    : undefined;
}

function promotionTurn(view: MemberView, quorum: Quorum, status: EtcdStatus): Decision | undefined {
  const ahead = learnersOf(quorum.members).filter((learner) => {
    const ordinal = ordinalOfPeerUrl(view.self.names, learner.peerUrls[0] ?? '');
    return (
      learner.id !== status.memberId &&
      isStarted(learner) &&
      ordinal !== undefined &&
      ordinal < view.self.ordinal
    );
  });
  return ahead.length > 0 && waitedMs(view, 'promoting') < PATIENCE_MS.promotionTurn * ahead.length
    ? wait(
        'promoting',
        'PromotionTurn',
        `Learner ${ahead.map((learner) => learner.id).join(', ')} is promoted first.`,
      )
    : undefined;
}
