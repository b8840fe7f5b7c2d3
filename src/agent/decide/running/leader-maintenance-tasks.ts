import type { Decision } from '../../../model/agent-decision.ts';
import { type Intent, isLocalEtcdLeader, type MemberView } from '../../../model/agent-observed-state.ts';
import type { EtcdStatus } from '../../../model/local-etcd-state.ts';
import { isStarted, learnersOf, votersOf } from '../../../model/member.ts';
import type { PeerContact, Quorum } from '../../../model/member-list-query-result.ts';
import { ordinalListed } from '../../../model/member-names-and-urls.ts';
import { wait } from '../build-decisions.ts';
import { compareHashes, isDisputed, resolveCorruptAlarm } from '../data/inconsistent-data.ts';
import { copyToVerify } from '../data/independent-witnesses.ts';
import { decideSpaceAlarm, disarmSpaceAlarm } from '../disk-space/nospace-alarm.ts';
import { findQuorum } from '../membership/find-quorum-and-leader.ts';
import { removeMember } from '../membership/remove-member.ts';
import { mayBeMigrating } from '../migration/join-source.ts';
import { recordOf } from '../startup/volume-data-ownership.ts';
import { TIMEOUTS_MS } from '../timeouts.ts';
import { describeSlowDisk } from './move-slow-leader.ts';

/**
 * Returns the next maintenance action, or undefined if there is none. Only the leader's agent does this, one action at
 * a time.
 */
export function decideLeaderMaintenance(view: MemberView, status: EtcdStatus): Decision | undefined {
  const finding = findQuorum(view.voters);
  if (!finding.found) {
    return waitForOwnRead(view) ?? { ...finding.wait, stage: 'serving' };
  }
  const { quorum } = finding;
  return (
    removeOrphan(view, quorum, status) ??
    removeIdleLearner(view, quorum) ??
    resolveCorruptAlarm(view, quorum, status) ??
    disarmSpaceAlarm(view, quorum, status) ??
    reportUnhealthyMember(quorum, status) ??
    decideSpaceAlarm(view, quorum, status) ??
    compareHashes(view, quorum)
  );
}

/** The agent has asked only its own etcd. A leader without a quorum steps down within two election timeouts. */
function waitForOwnRead(view: MemberView): Decision | undefined {
  const { voters } = view;
  if (voters.kind !== 'local-list' && voters.kind !== 'silent') {
    return undefined;
  }

  const slowDisk = describeSlowDisk(view);
  const fact = `etcd reports that it is the leader, but did not complete a linearizable read (${voters.why}).`;
  return wait(
    'serving',
    slowDisk === undefined ? 'EtcdUnresponsive' : 'DiskSlow',
    `${fact} ${slowDisk ?? ''}`.trimEnd(),
  );
}

/**
 * Removes a member beyond the desired size whose Pod is confirmed to be deleted. Its preStop hook did not finish (F39).
 */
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
        view,
        member.id,
        quorum,
        'OrphanedMember',
        `Member ${member.id} is left over from a scale-down to ${intent.replicas}, and its Pod no longer exists. Removing the member.`,
      );
    }
  }
  return undefined;
}

/**
 * Removes an idle learner, because it occupies a learner slot and etcd 3.5 has only one. The removal never costs the
 * quorum (F32). If the learner returns, it rejoins as a new member.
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
      if (idleMs >= unstartedTimeoutMs(view, ordinal)) {
        const message = `Learner ${member.id} was registered ${seconds} s ago and has never started. Removing it to free its learner slot.`;
        return removeMember(view, member.id, quorum, 'LearnerNeverStarted', message);
      }
    } else if (idleMs >= TIMEOUTS_MS.silentLearner && isSlotNeeded(view, quorum)) {
      const message = `Learner ${member.id} has not responded for ${seconds} s, and other members are waiting for its learner slot. Removing it.`;
      return removeMember(view, member.id, quorum, 'LearnerSilent', message);
    }
  }
  return undefined;
}

/**
 * Returns how long to wait for an unstarted learner. Its agent had an IP address when it registered, so a Pod without
 * an address was created later and is not scheduled.
 */
function unstartedTimeoutMs(view: MemberView, ordinal: number): number {
  const pod = view.siblings.find((candidate) => candidate.ordinal === ordinal)?.pod;
  const mayBeScheduled =
    pod?.known !== true || (pod.value.kind === 'present' && (pod.value.running || pod.value.address !== ''));
  return mayBeScheduled ? TIMEOUTS_MS.unstartedWithPod : TIMEOUTS_MS.unstartedWithoutPod;
}

/** Returns whether a desired member cannot register because all learner slots are taken. */
function isSlotNeeded(view: MemberView, { members }: Quorum): boolean {
  const record = recordOf(view);
  const desiredSize = view.intent.known ? view.intent.value.replicas : 0;
  const isListed = (ordinal: number): boolean =>
    members.some((member) => ordinalListed(view.self.names, member) === ordinal);
  return (
    record?.phase === 'Formed' &&
    learnersOf(members).length >= record.maxLearners &&
    Array.from({ length: desiredSize }, (_, ordinal) => ordinal).some((ordinal) => !isListed(ordinal))
  );
}

function describeContact(contact: PeerContact): string {
  switch (contact.kind) {
    case 'answers':
      return 'its peer port responds';
    case 'refuses':
      return 'its peer port refuses connections';
    case 'silent':
      return 'requests to its peer port time out';
    case 'unresolved':
      return 'its DNS name does not resolve';
    case 'misdirected':
      return 'its peer URL points to the wrong endpoint';
  }
}

function reportUnhealthyMember(quorum: Quorum, status: EtcdStatus): Decision | undefined {
  const others = quorum.members.filter((member) => member.id !== status.memberId);
  const unhealthy = others.find((member) => isStarted(member) && member.contact.kind !== 'answers');
  if (unhealthy !== undefined) {
    return wait(
      'serving',
      'MemberUnhealthy',
      `Member ${unhealthy.id} (${unhealthy.name}) does not respond: ${describeContact(unhealthy.contact)}. This member is still the leader.`,
    );
  }
  const unstarted = others.find((member) => !isStarted(member));
  return unstarted === undefined
    ? undefined
    : wait(
        'serving',
        'AwaitingLearner',
        `Learner ${unstarted.id} is registered and has not started yet. This member is the leader.`,
      );
}

/**
 * Returns whether this agent should continue a hash comparison. After a leader change, the new leader's agent compares.
 * etcd does not respond while it hashes a large database, so aborting for that reason would restart the comparison
 * indefinitely.
 */
export function shouldKeepComparing(view: MemberView): boolean {
  return (
    isLocalEtcdLeader(view) ||
    copyToVerify(view) !== undefined ||
    view.etcd.kind === 'unresponsive' ||
    (view.etcd.kind === 'at-gate' && (view.etcd.failedStarts > 0 || isDisputed(view)))
  );
}

/** Returns the client URLs of the voters whose revisions a settled leader's agent compares. */
export function votersToWatch(view: MemberView, { kind }: Decision): readonly string[] {
  return kind === 'settled' &&
    isLocalEtcdLeader(view) &&
    view.voters.kind === 'linearizable' &&
    !mayBeMigrating(view)
    ? votersOf(view.voters.members).flatMap(({ clientUrls }) => clientUrls[0] ?? [])
    : [];
}

/**
 * Returns whether members may be removed. Hibernation (size 0) and a deletion of the StatefulSet keep all members (F42,
 * F43).
 */
function mayShrink(intent: Intent): boolean {
  return intent.replicas > 0 && !intent.statefulSetDeleting;
}

function podIsGone(view: MemberView, ordinal: number): boolean {
  const sibling = view.siblings.find((candidate) => candidate.ordinal === ordinal);
  return sibling?.pod.known === true && sibling.pod.value.kind === 'absent';
}
