import { quorumOf } from '../../model/member.ts';
import { ordinalsOf, podNameOf } from '../../model/member-names-and-urls.ts';
import type { ObservedCluster, ObservedPod } from '../../resources/read/observed-cluster.ts';
import { findCondition } from '../status-conditions.ts';
import { mayVote, membershipOf } from './last-known-member-list.ts';
import { freshStatus, isHealthyVoter, whyUnhealthy } from './member-health.ts';

/** A member or Pod that keeps the cluster from being fully healthy. */
export type HealthGap = {
  /** The name of the Pod or the member. */
  readonly name: string;
  readonly pod: ObservedPod | undefined;
  /** The cause, as a clause or a reason. */
  readonly why: string;
};

/**
 * Returns why a running cluster is not fully healthy, or an empty list. In a fully healthy cluster, every Pod of the
 * StatefulSet exists and is a healthy voter, and there are no other Pods or members. Only such a cluster can spare a
 * voter temporarily.
 */
export function healthGapsOf(observed: ObservedCluster): readonly HealthGap[] {
  const replicas = observed.statefulSet?.replicas ?? 0;
  const gaps = [...ordinalsOf(replicas).flatMap((ordinal) => healthGapAt(observed, ordinal))];
  for (const pod of observed.pods) {
    if (pod.ordinal >= replicas) {
      gaps.push({ name: pod.name, pod, why: 'Pod is being removed by a scale-down' });
    }
  }
  const accounted = new Set([...gaps.map(({ name }) => name), ...observed.pods.map(({ name }) => name)]);
  for (const { name } of membershipOf(observed).members) {
    if (!accounted.has(name)) {
      gaps.push({ name, pod: undefined, why: 'in the member list, but has no Pod' });
    }
  }
  return gaps;
}

/** Returns why the member with this ordinal is not a healthy voter, or an empty list. */
export function healthGapAt(observed: ObservedCluster, ordinal: number): readonly HealthGap[] {
  const pod = observed.pods.find((each) => each.ordinal === ordinal);
  if (pod === undefined) {
    const name = podNameOf(observed.cluster.metadata.name, ordinal);
    return [{ name, pod, why: 'Pod does not exist' }];
  }
  if (!isHealthyVoter(observed, pod)) {
    return [{ name: pod.name, pod, why: whyUnhealthy(observed, pod) }];
  }
  return hasStalePeerUrl(observed, pod)
    ? [{ name: pod.name, pod, why: 'member list still has the old peer URL' }]
    : [];
}

/**
 * Returns whether the member list has a different peer URL than the member uses. When a member switches to or from TLS,
 * or gets a new DNS name, the list is updated after the member serves under the new URL.
 */
export function hasStalePeerUrl(observed: ObservedCluster, pod: ObservedPod): boolean {
  const scheme = pod.tls.peer === 'tls' ? 'https://' : 'http://';
  const { members, source } = membershipOf(observed);
  const listed = members.find(({ name }) => name === pod.name)?.peerURL;
  const own = freshStatus(observed, pod)?.peerUrl;
  return (
    source === 'voter' &&
    listed !== undefined &&
    (!listed.startsWith(scheme) || (own !== undefined && serviceOf(own) !== serviceOf(listed)))
  );
}

/**
 * Returns the part of a member URL's hostname that follows the Pod name, which starts with the Service name. Returns
 * undefined if the host is an IP address.
 */
export function serviceOf(url: string): string | undefined {
  return /^https?:\/\/[^.:/]*[a-z][^.:/]*\.([^:/]+)/.exec(url)?.[1];
}

/** Formats a list such as `demo-1 (agent is not responding), demo-2 (EtcdStarting)`. */
export function formatHealthGaps(gaps: readonly HealthGap[]): string {
  return gaps.map(({ name, why }) => `${name} (${why})`).join(', ');
}

/** Returns whether every member runs with the current template and serves under its URL in the member list. */
export function isSettled(observed: ObservedCluster): boolean {
  const { statefulSet, pods } = observed;
  return (
    statefulSet !== undefined &&
    statefulSet.updateRevision !== null &&
    pods.every(({ revision }) => revision === statefulSet.updateRevision) &&
    healthGapsOf(observed).length === 0
  );
}

/** Returns whether the healthy voters form a quorum now, so that the cluster does not depend on the other members. */
export function hasQuorum(observed: ObservedCluster): boolean {
  const voters = membershipOf(observed).members.filter(mayVote).length;
  return observed.pods.filter((pod) => isHealthyVoter(observed, pod)).length >= quorumOf(voters);
}

/** Members that are starting, or that briefly lose contact, serve again within this time. */
export const DOWN_MS = 60_000;

/** Returns the time after which an unavailable cluster is no longer expected to recover on its own. */
export function outageDeadlineMs({ cluster }: ObservedCluster): number | undefined {
  const available = findCondition(cluster.status, 'Available');
  const since = available?.status === 'False' ? available.lastTransitionTime : undefined;
  return since === undefined ? undefined : Date.parse(since) + DOWN_MS;
}
