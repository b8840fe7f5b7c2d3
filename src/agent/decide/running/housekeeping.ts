import type { Decision } from '../../../model/decision.ts';
import type { EtcdStatus } from '../../../model/local-etcd.ts';
import { isStarted, learnersOf } from '../../../model/member.ts';
import { type Intent, isBesideLeader, type MemberView } from '../../../model/member-view.ts';
import { ordinalListed } from '../../../model/naming.ts';
import { wait } from '../because.ts';
import { compareHashes, mendCorruption } from '../data/differing-data.ts';
import { findQuorum, type Quorum } from '../membership/quorum.ts';
import { removeMember } from '../membership/remove-member.ts';
import { PATIENCE_MS } from '../patience.ts';
import { decideSpace, liftSpaceAlarm } from '../space/space.ts';
import { recordOf } from '../startup/ownership.ts';
import { leadFromHealthierNode } from './late-heartbeats.ts';
import { leadFromQuickerDisk } from './slow-disk.ts';

/**
 * The janitor: done by the agent beside the leader alone, one action at a time. Undefined when there is
 * nothing to do.
 */
export function decideHousekeeping(view: MemberView, status: EtcdStatus): Decision | undefined {
  const finding = findQuorum(view.voters);
  if (!finding.found) {
    return { ...finding.wait, stage: 'serving' };
  }
  const { quorum } = finding;
  return (
    removeOrphan(view, quorum, status) ??
    removeIdleLearner(view, quorum) ??
    mendCorruption(view, quorum, status) ??
    liftSpaceAlarm(view, quorum, status) ??
    leadFromQuickerDisk(view, quorum) ??
    leadFromHealthierNode(view, quorum) ??
    unhealthyMember(quorum, status) ??
    decideSpace(view, quorum, status) ??
    compareHashes(view, quorum)
  );
}

/** A member beyond the wanted size whose Pod is proven gone; its preStop hook never ran to the end (F39). */
function removeOrphan(view: MemberView, quorum: Quorum, status: EtcdStatus): Decision | undefined {
  const intent = view.intent.known ? view.intent.value : undefined;
  if (intent === undefined || !mayShrink(intent)) {
    return undefined;
  }
  for (const member of quorum.members) {
    const ordinal = ordinalListed(view.self.names, member);
    if (ordinal === undefined || ordinal < intent.replicas || member.id === status.memberId) {
      continue;
    }
    if (podIsGone(view, ordinal)) {
      return removeMember(
        member.id,
        quorum,
        'OrphanedMember',
        `Member ${member.id} is beyond the wanted ${intent.replicas} and its Pod is gone; removing it.`,
      );
    }
  }
  return undefined;
}

/**
 * A learner that is of no use holds a slot, of which 3.5 has one; removing it never costs quorum (F32). Whoever comes
 * back to find that it was removed joins anew.
 */
function removeIdleLearner(view: MemberView, quorum: Quorum): Decision | undefined {
  for (const member of learnersOf(quorum.members)) {
    const idleMs = view.nowMs - (view.history.idleSinceMs.get(member.id) ?? view.nowMs);
    const ordinal = ordinalListed(view.self.names, member);
    if (ordinal === undefined || member.contact.kind === 'answers') {
      continue;
    }
    const seconds = Math.round(idleMs / 1000);
    if (!isStarted(member)) {
      if (idleMs >= patienceWithUnstarted(view, ordinal)) {
        const seen = `Learner ${member.id} was registered ${seconds} s ago and never started; freeing its slot.`;
        return removeMember(member.id, quorum, 'LearnerNeverStarted', seen);
      }
    } else if (idleMs >= PATIENCE_MS.silentLearner && isSlotWanted(view, quorum)) {
      const seen = `Learner ${member.id} has not answered for ${seconds} s and holds the slot that others wait for; freeing it.`;
      return removeMember(member.id, quorum, 'LearnerSilent', seen);
    }
  }
  return undefined;
}

/** Its agent had an address when it registered, so a Pod without one was made since, and has nowhere to run. */
function patienceWithUnstarted(view: MemberView, ordinal: number): number {
  const pod = view.siblings.find((candidate) => candidate.ordinal === ordinal)?.pod;
  const hasPlace =
    pod?.known !== true || (pod.value.kind === 'present' && (pod.value.running || pod.value.address !== ''));
  return hasPlace ? PATIENCE_MS.unstartedWithPod : PATIENCE_MS.unstartedWithoutPod;
}

/** Whether a wanted member cannot register for want of a slot. */
function isSlotWanted(view: MemberView, { members }: Quorum): boolean {
  const record = recordOf(view);
  const wanted = view.intent.known ? view.intent.value.replicas : 0;
  const isListed = (ordinal: number): boolean =>
    members.some((member) => ordinalListed(view.self.names, member) === ordinal);
  return (
    record?.phase === 'Formed' &&
    learnersOf(members).length >= record.maxLearners &&
    Array.from({ length: wanted }, (_, ordinal) => ordinal).some((ordinal) => !isListed(ordinal))
  );
}

function unhealthyMember(quorum: Quorum, status: EtcdStatus): Decision | undefined {
  const others = quorum.members.filter((member) => member.id !== status.memberId);
  const sick = others.find((member) => isStarted(member) && member.contact.kind !== 'answers');
  if (sick !== undefined) {
    return wait(
      'serving',
      'MemberUnhealthy',
      `Leading, but member ${sick.id} (${sick.name}) does not answer: ${sick.contact.kind}.`,
    );
  }
  const unstarted = others.find((member) => !isStarted(member));
  return unstarted === undefined
    ? undefined
    : wait(
        'serving',
        'AwaitingLearner',
        `Leading; learner ${unstarted.id} is registered and has not started yet.`,
      );
}

/**
 * Whether a comparison of hashes is this member's to make: once another leads, that one compares. An etcd that hashes a large
 * database answers nobody meanwhile, so to give up for that would be to begin again for ever.
 */
export function isComparisonOfUse(view: MemberView): boolean {
  return isBesideLeader(view) || view.etcd.kind === 'unresponsive';
}

/** Size 0 is hibernation and a set being deleted keeps its members: neither shrinks a cluster (F42, F43). */
function mayShrink(intent: Intent): boolean {
  return intent.replicas > 0 && !intent.statefulSetDeleting;
}

function podIsGone(view: MemberView, ordinal: number): boolean {
  const sibling = view.siblings.find((candidate) => candidate.ordinal === ordinal);
  return sibling?.pod.known === true && sibling.pod.value.kind === 'absent';
}
