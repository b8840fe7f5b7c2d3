/** `status.quorumLoss`: which members are lost, which survive, and how to request a recovery. */
import type { LostMember, QuorumLossStatus } from '../../../api/types/cluster-status.ts';
import { desiredSizeOf, isEphemeral } from '../../../cluster/desired-spec.ts';
import { generationOf } from '../../../cluster/members/cluster-formation-state.ts';
import { mayVote, membershipOf } from '../../../cluster/members/last-known-member-list.ts';
import { freshStatus, whyUnhealthy } from '../../../cluster/members/member-health.ts';
import { survivorsOf } from '../../../cluster/members/quorum-loss-survivors.ts';
import { type Survivor, survivorSummary } from '../../../model/surviving-member.ts';
import { type MissingVoters, missingVoters } from '../../../model/voters-without-pods.ts';
import { hasFinished, recoveryNameOf, restoreInEffect } from '../../../resources/read/active-restore.ts';
import type { ObservedCluster } from '../../../resources/read/observed-cluster.ts';

/** Describes a cluster that is known to have lost quorum. */
export function quorumLossOf(observed: ObservedCluster): QuorumLossStatus {
  const survivors = survivorsOf(observed);
  const lostMembers = membershipOf(observed)
    .members.filter((member) => mayVote(member) && !survivors.some(({ name }) => name === member.name))
    .map(({ name }) => lostMember(observed, name));
  const canStop = (name: string): boolean =>
    observed.pods.some((pod) => {
      const status = pod.name === name ? freshStatus(observed, pod) : undefined;
      return status !== undefined && (status.canStopEtcd === true || status.etcd.state === 'at-gate');
    });
  return {
    cause: causeOf(observed, survivors, lostMembers),
    lostMembers,
    survivors: survivors.map(survivorSummary),
    canRecoverFromSurvivor:
      survivors.length > 0 && (!isEphemeral(observed) || survivors.every(({ name }) => canStop(name))),
    ...recoveryOf(observed),
  };
}

/** Returns the voters that a scale-down left without Pods, if scaling up would restore quorum. */
export function votersScaledDown(observed: ObservedCluster): MissingVoters | undefined {
  const ordinals = observed.pods.filter(({ deleting }) => !deleting).map(({ ordinal }) => ordinal);
  const missing = missingVoters(membershipOf(observed).members.filter(mayVote), ordinals);
  return missing !== undefined && missing.size > desiredSizeOf(observed) ? missing : undefined;
}

function causeOf(
  observed: ObservedCluster,
  survivors: readonly Survivor[],
  lost: readonly LostMember[],
): QuorumLossStatus['cause'] {
  if (survivors.some(({ isCopy }) => isCopy)) {
    return 'DataCopied';
  }
  if (votersScaledDown(observed) !== undefined) {
    return 'ScaledDown';
  }
  if (survivors.some(({ rolledBackFrom }) => rolledBackFrom !== undefined)) {
    return 'VolumesRolledBack';
  }
  return lost.length > 0 && lost.every(({ name }) => hasEmptyVolume(observed, name))
    ? 'VolumesLost'
    : 'MembersUnreachable';
}

function lostMember(observed: ObservedCluster, name: string): LostMember {
  const pod = observed.pods.find((each) => each.name === name);
  if (pod === undefined) {
    return { name, message: 'Pod does not exist' };
  }
  const message = hasEmptyVolume(observed, name) ? 'volume is empty' : whyUnhealthy(observed, pod);
  const node = pod.nodeName === undefined ? {} : { node: pod.nodeName };
  return { name, message, ...node };
}

function hasEmptyVolume(observed: ObservedCluster, name: string): boolean {
  const pod = observed.pods.find((each) => each.name === name);
  const status = freshStatus(observed, pod);
  return status !== undefined && status.data === null && !status.hasData && status.isEmpty !== false;
}

function recoveryOf(observed: ObservedCluster): Pick<QuorumLossStatus, 'restore' | 'nextRecovery'> {
  const running = restoreInEffect(observed);
  if (running !== undefined) {
    return { restore: running.name };
  }
  const { metadata, spec } = observed.cluster;
  const generation = (generationOf(observed) ?? 1) + 1;
  const nameOf = (attempt: number): string => recoveryNameOf(metadata.name, generation, attempt);
  const declared = spec.recovery?.generation === generation ? (spec.recovery.attempt ?? 1) : undefined;
  if (declared !== undefined && !hasFinished(observed, nameOf(declared))) {
    return { restore: nameOf(declared) };
  }
  let attempt = declared ?? 1;
  while (hasFinished(observed, nameOf(attempt))) {
    attempt += 1;
  }
  return { nextRecovery: { generation, attempt } };
}
