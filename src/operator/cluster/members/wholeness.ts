import { podNameOf } from '../../../model/naming.ts';
import type { ObservedCluster, ObservedPod } from '../../../resources/read/observed-cluster.ts';
import { freshStatus, isHealthyVoter, whyUnhealthy } from './member-health.ts';
import { membershipOf } from './membership.ts';

/** One reason why a cluster is not whole. */
export type Gap = {
  /** Name of the Pod or of the member. */
  readonly name: string;
  readonly pod: ObservedPod | undefined;
  /** In a clause. */
  readonly why: string;
};

/**
 * Why a running cluster is not whole; empty if it is. In a whole cluster every Pod of the StatefulSet exists and is a
 * healthy voter, and there are no other Pods or members. Only a whole cluster can do without one voter for a while.
 */
export function gapsOf(observed: ObservedCluster): readonly Gap[] {
  const replicas = observed.statefulSet?.replicas ?? 0;
  const gaps = [...ordinalsOf(replicas).flatMap((ordinal) => gapAt(observed, ordinal))];
  for (const pod of observed.pods) {
    if (pod.ordinal >= replicas) {
      gaps.push({ name: pod.name, pod, why: 'its Pod is leaving' });
    }
  }
  const accounted = new Set([...gaps.map(({ name }) => name), ...observed.pods.map(({ name }) => name)]);
  for (const { name } of membershipOf(observed).members) {
    if (!accounted.has(name)) {
      gaps.push({ name, pod: undefined, why: 'it is in the member list and has no Pod' });
    }
  }
  return gaps;
}

/** Why the member of this ordinal is not a healthy voter; empty if it is one. */
export function gapAt(observed: ObservedCluster, ordinal: number): readonly Gap[] {
  const pod = observed.pods.find((each) => each.ordinal === ordinal);
  if (pod === undefined) {
    const name = podNameOf(observed.cluster.metadata.name, ordinal);
    return [{ name, pod, why: 'it has no Pod' }];
  }
  if (!isHealthyVoter(observed, pod)) {
    return [{ name: pod.name, pod, why: whyUnhealthy(observed, pod) }];
  }
  return isListedOtherwise(observed, pod)
    ? [{ name: pod.name, pod, why: 'the member list still has its old peer URL' }]
    : [];
}

/**
 * Whether the member list has another peer URL than the member goes by. When a member switches to TLS or back, or gets
 * another name, its URL is changed once it serves under the new one.
 */
export function isListedOtherwise(observed: ObservedCluster, pod: ObservedPod): boolean {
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

/** The name of the Service in a member's URL, which follows that of the Pod; undefined in a URL that has an address. */
export function serviceOf(url: string): string | undefined {
  return /^https?:\/\/[^.:/]*[a-z][^.:/]*\.([^:/]+)/.exec(url)?.[1];
}

/** 0, 1, … up to, but not including, `size`. */
export function ordinalsOf(size: number): readonly number[] {
  return Array.from({ length: size }, (_, ordinal) => ordinal);
}

/** Such as `demo-1 (its agent does not answer), demo-2 (EtcdStarting)`. */
export function nameGaps(gaps: readonly Gap[]): string {
  return gaps.map(({ name, why }) => `${name} (${why})`).join(', ');
}
