/**
 * Decides how many Pods a local cluster has while it scales to the desired size, as the operator does on Kubernetes. A
 * deleted Pod terminates even if its member fails to leave, so each step must leave a quorum of the listed voters.
 */
import type { AgentStatus } from '../../model/agent-status.ts';
import { quorumOf } from '../../model/member.ts';
import {
  type ClusterNames,
  memberNameOf,
  ordinalOfPeerUrl,
  ordinalsOf,
} from '../../model/member-names-and-urls.ts';

export type SizeFacts = {
  readonly names: ClusterNames;
  /** The desired size. */
  readonly desired: number;
  /** The current replica count of the StatefulSet. */
  readonly replicas: number;
  /** The ordinals that have a Pod, including terminating Pods. */
  readonly pods: readonly number[];
  /** The statuses of the agents that responded, by ordinal. */
  readonly statuses: ReadonlyMap<number, AgentStatus>;
  /** The smallest size that gives a Pod to every volume with member data. */
  readonly sizeOnVolumes: number;
  /** Whether the formation record is Unformed, in which case there are no members to remove. */
  readonly isUnformed: boolean;
};

/** `held` is a sentence that explains why `replicas` is not yet the desired size. */
type SizeStep = { readonly replicas: number; readonly held?: string };

/** Returns the number of Pods for a cluster that has none yet. All members must resume before any can leave. */
export function initialReplicas(desired: number, sizeOnVolumes: number): number {
  return desired === 0 ? 0 : Math.max(desired, sizeOnVolumes);
}

export function planSize(facts: SizeFacts): SizeStep {
  const { desired, replicas, sizeOnVolumes, isUnformed } = facts;
  if (desired > 0 && desired < replicas && !isUnformed) {
    return planShrink(facts);
  }
  return { replicas: replicas === 0 ? initialReplicas(desired, sizeOnVolumes) : desired };
}

function planShrink(facts: SizeFacts): SizeStep {
  const { names, desired, replicas, pods } = facts;
  const prefix = `Scaling down from ${replicas} to ${desired}`;
  const voters = votersIn(facts);
  const leftover = [...new Set([...pods, ...voters])].filter((ordinal) => ordinal >= replicas);
  if (leftover.length > 0) {
    return { replicas, held: `${prefix}: waiting for ${formatMemberNames(names, leftover)} to leave.` };
  }
  const unhealthyBelow = (size: number): readonly number[] =>
    ordinalsOf(size).filter((ordinal) => !isHealthyVoter(facts.statuses.get(ordinal)));
  const unhealthy = unhealthyBelow(desired);
  if (unhealthy.length > 0) {
    return {
      replicas,
      held: `${prefix}: waiting for the remaining members to be healthy voters (not yet healthy: ${formatMemberNames(names, unhealthy)}).`,
    };
  }
  const needed = voters.length <= 2 ? 0 : quorumOf(voters.length);
  const isEnough = (size: number): boolean => voters.filter((ordinal) => ordinal < size).length >= needed;
  const next = ordinalsOf(replicas).slice(desired).find(isEnough) ?? replicas;
  if (next === desired) {
    return { replicas: desired };
  }
  if (next < replicas && unhealthyBelow(next).length === 0) {
    return {
      replicas: next,
      held: `${prefix} in steps, first to ${next}, so that the remaining members always have quorum.`,
    };
  }
  // The intermediate size would include an unhealthy member. Scale down in one step if there is a quorum to remove the
  // members.
  const healthy = replicas - unhealthyBelow(replicas).length;
  return healthy >= needed
    ? { replicas: desired }
    : {
        replicas,
        held: `${prefix}: waiting for a quorum of healthy voters (not yet healthy: ${formatMemberNames(names, unhealthyBelow(replicas))}).`,
      };
}

/** Returns the ordinals that any agent lists as a voter. A member that has never started may also be a voter. */
function votersIn({ names, statuses }: SizeFacts): readonly number[] {
  const listed = [...statuses.values()].flatMap(({ members }) => members);
  const voters = listed.filter(({ role }) => role !== 'Learner');
  return [...new Set(voters.flatMap(({ peerUrl }) => ordinalOfPeerUrl(names, peerUrl) ?? []))];
}

function isHealthyVoter(status: AgentStatus | undefined): boolean {
  return (
    status?.decision.stage === 'serving' &&
    status.etcd.state === 'running' &&
    !status.etcd.isLearner &&
    status.etcd.leaderId !== null
  );
}

function formatMemberNames(names: ClusterNames, ordinals: readonly number[]): string {
  return ordinals.map((ordinal) => memberNameOf(names, ordinal)).join(', ');
}
