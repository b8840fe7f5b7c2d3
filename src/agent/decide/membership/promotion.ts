import type { Decision } from '../../../model/agent-decision.ts';
import { isOwnPodStaying, type MemberView, waitedMs } from '../../../model/agent-observed-state.ts';
import { ELECTION_TIMEOUT_MS_DEFAULT } from '../../../model/etcd-options.ts';
import type { EtcdStatus } from '../../../model/local-etcd-state.ts';
import { isStarted, learnersOf, votersOf } from '../../../model/member.ts';
import type { Quorum } from '../../../model/member-list-query-result.ts';
import {
  isListedAs,
  memberNameOf,
  ordinalOfMember,
  ordinalOfPeerUrl,
} from '../../../model/member-names-and-urls.ts';
import { lacksAgent } from '../../../model/peer-pod-state.ts';
import { stayOut, wait } from '../build-decisions.ts';
import { isMarkedAsRemoved, markRemoval } from '../data/removed-member-data.ts';
import {
  hasInboundStreams,
  needsSourceContact,
  waitForCutover,
  waitUntilSourceConnects,
} from '../migration/join-source.ts';
import { decideAbort } from '../migration/leave-source.ts';
import { markerOf, recordOf } from '../startup/volume-data-ownership.ts';
import { PROMOTION_LAG_MAX, TIMEOUTS_MS } from '../timeouts.ts';
import { findQuorum } from './find-quorum-and-leader.ts';

/**
 * Decides whether to promote this learner. Each agent promotes its own member, because only that agent can see that its
 * etcd is running. etcd itself would promote a dead learner (F29).
 */
export function decidePromotion(view: MemberView, status: EtcdStatus): Decision {
  const excluded = decideAbort(view, 'catching-up') ?? skipIfTerminating(view);
  if (excluded !== undefined) {
    return excluded;
  }
  if (awaitsClientPort(view)) {
    return wait(
      'catching-up',
      'ClientPortShut',
      'This learner is promoted after etcd has opened its client port. After a snapshot, that can take 7 s.',
    );
  }

  const finding = findQuorum(view.voters);
  if (!finding.found) {
    return { ...finding.wait, stage: 'catching-up' };
  }
  const { quorum } = finding;
  const mismatch = checkListedMember(view, quorum, status);
  if (mismatch !== undefined) {
    return mismatch;
  }

  const lag = quorum.leader.raftIndex - status.raftAppliedIndex;
  if (lag > PROMOTION_LAG_MAX) {
    return wait(
      'catching-up',
      'CatchingUp',
      `This learner is catching up, and is ${lag} raft entries behind the leader. It is promoted to voter when it is at most ${PROMOTION_LAG_MAX} entries behind.`,
    );
  }

  return (
    (needsSourceContact(view) ? waitUntilSourceConnects(view) : waitUntilReachable(view, quorum)) ??
    waitForCutover(view, quorum) ??
    waitForSiblingsToRegister(view, quorum) ??
    waitForPromotionTurn(view, quorum, status) ?? {
      kind: 'promote-self',
      stage: 'promoting',
      reason: 'CaughtUp',
      message: `This learner has caught up (${lag < 0n ? 0n : lag} entries behind the leader). Promoting it to voter.`,
      memberId: status.memberId,
      leaderUrl: quorum.leader.clientUrl,
    }
  );
}

/**
 * Returns whether the promotion waits for etcd's client port, so that a new voter serves immediately (ADR 0016). A member
 * that replaces a lost one does not wait, because the cluster lacks its vote.
 */
export function awaitsClientPort({ etcd, history, askedAtMs, self }: MemberView): boolean {
  const electionMs = self.etcdOptions?.electionTimeoutMs ?? ELECTION_TIMEOUT_MS_DEFAULT;
  return (
    etcd.kind === 'running' &&
    etcd.status.isPublishing === true &&
    !history.replacesMember &&
    askedAtMs - etcd.sinceMs < TIMEOUTS_MS.publication + 2 * electionMs
  );
}

/**
 * Prevents the promotion of a learner whose Pod is about to terminate. The new voter would cost the others their
 * quorum.
 */
function skipIfTerminating({ intent, self }: MemberView): Decision | undefined {
  if (!intent.known) {
    // Pods are not deleted while the API is unavailable, and leaving members may be waiting for this vote.
    return undefined;
  }
  if (self.ordinal >= intent.value.replicas) {
    return stayOut(
      'ScaledAway',
      `This learner is not promoted, because the cluster is scaled to ${intent.value.replicas}.`,
    );
  }
  return isOwnPodStaying(intent.value, self)
    ? undefined
    : wait(
        'catching-up',
        'PodSuperseded',
        'This learner is not promoted, because its Pod is being deleted or replaced. It is promoted in the replacement Pod.',
      );
}

/**
 * Handles a member list that disagrees with the local etcd. The member was just promoted or removed, or it started with
 * the ID of another member whose DNS name resolved to this Pod (F34).
 */
function checkListedMember(view: MemberView, quorum: Quorum, status: EtcdStatus): Decision | undefined {
  const listed = quorum.members.find((member) => member.id === status.memberId);
  if (listed === undefined) {
    const marker = markerOf(view);
    if (marker !== undefined && !isMarkedAsRemoved(marker, status.memberId)) {
      return { ...markRemoval(marker, status.memberId), stage: 'catching-up' };
    }
    return wait(
      'catching-up',
      'RemovedData',
      `Member ${status.memberId} has been removed from the cluster. Waiting for its etcd to exit.`,
    );
  }
  if (!isListedAs(view.self.names, view.self.ordinal, listed)) {
    return wait(
      'catching-up',
      'PeerMisdirected',
      `etcd runs as member ${status.memberId}, which is registered with another Pod's peer URL (${listed.peerUrls.join(', ')}). This learner is not promoted.`,
    );
  }
  return listed.isLearner
    ? undefined
    : wait(
        'promoting',
        'CaughtUp',
        'This member has been promoted to voter. Waiting for its etcd to apply the change.',
      );
}

/**
 * Waits until a voter can connect to this member. The learner opens the raft streams, so replication does not prove
 * that (F31, F59).
 */
function waitUntilReachable(view: MemberView, quorum: Quorum): Decision | undefined {
  const voters = new Set(votersOf(quorum.members).map((voter) => ordinalOfMember(view.self.names, voter)));
  const reached = view.siblings
    .filter(({ ordinal }) => voters.has(ordinal))
    .some(({ pod, agent }) =>
      lacksAgent({ pod }) ? hasInboundStreams(view) : agent.kind === 'answers' && agent.canReachMe === true,
    );
  return reached
    ? undefined
    : wait(
        'promoting',
        'VoterCannotReachMe',
        'This learner has caught up, but no voter has been able to connect to its peer port yet. The promotion waits until a voter can connect.',
      );
}

/**
 * Delays the promotion so that existing siblings can register first. etcd rejects new members for 5 s after the first
 * promotion.
 */
function waitForSiblingsToRegister(view: MemberView, quorum: Quorum): Decision | undefined {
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
  return missing.length > 0 && waitedMs(view, 'promoting') < TIMEOUTS_MS.promotionDelay
    ? wait(
        'promoting',
        'HoldingDoor',
        `This learner has caught up. Delaying its promotion briefly so that ${missing.map((sibling) => memberNameOf(view.self.names, sibling.ordinal)).join(', ')} can register with the cluster first.`,
      )
    : undefined;
}

function waitForPromotionTurn(view: MemberView, quorum: Quorum, status: EtcdStatus): Decision | undefined {
  const ahead = learnersOf(quorum.members).filter((learner) => {
    const ordinal = ordinalOfPeerUrl(view.self.names, learner.peerUrls[0] ?? '');
    return (
      learner.id !== status.memberId &&
      isStarted(learner) &&
      ordinal !== undefined &&
      ordinal < view.self.ordinal
    );
  });
  return ahead.length > 0 && waitedMs(view, 'promoting') < TIMEOUTS_MS.promotionTurn * ahead.length
    ? wait(
        'promoting',
        'PromotionTurn',
        `Waiting for learners with a lower ordinal to be promoted first: ${ahead.map((learner) => learner.id).join(', ')}.`,
      )
    : undefined;
}
