import { quorumOf } from '../../model/member.ts';
import type { ObservedCluster } from '../../resources/read/observed-cluster.ts';
import { mayVote, membershipOf } from './last-known-member-list.ts';
import { isHealthyVoter } from './member-health.ts';

/** Returns whether the healthy voters form a quorum now, so that the cluster does not depend on the other members. */
export function hasQuorum(observed: ObservedCluster): boolean {
  const voters = membershipOf(observed).members.filter(mayVote).length;
  return observed.pods.filter((pod) => isHealthyVoter(observed, pod)).length >= quorumOf(voters);
}
