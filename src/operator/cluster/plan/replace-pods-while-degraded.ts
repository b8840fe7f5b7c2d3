/**
 * Selects Pods that a rollout may replace although the cluster is not fully healthy. A corrected template must not wait
 * for the Pods that only the correction can fix. A broken template must not take down more than the first member that
 * receives it.
 */

import { isEphemeral } from '../../../cluster/desired-spec.ts';
import { formationOf } from '../../../cluster/members/cluster-formation-state.ts';
import { isStuck } from '../../../cluster/members/describe-pod-state.ts';
import { hasStalePeerUrl, healthGapsOf } from '../../../cluster/members/find-unhealthy-members.ts';
import {
  isListedVoter,
  mayHaveVoted,
  membershipOf,
} from '../../../cluster/members/last-known-member-list.ts';
import { agentReportsServing, freshStatus, reportsServing } from '../../../cluster/members/member-health.ts';
import { findCondition } from '../../../cluster/status-conditions.ts';
import type { ObservedCluster, ObservedPod } from '../../../resources/read/observed-cluster.ts';

/** With fewer voters, the cluster cannot accept writes while one of them restarts. */
export const FAULT_TOLERANT_VOTERS_MIN = 3;

/** Members that are starting, or that briefly lose contact, serve again within this time. */
const DOWN_MS = 60_000;

/**
 * Returns the first of the `outdated` Pods that may be replaced now:
 * - a joining member that is not running, because nothing is lost;
 * - the only unhealthy Pod in the cluster;
 * - a voter that is stuck or has been down for a long time, unless an already replaced Pod is also stuck.
 *
 * The last case does not apply to ephemeral storage, because the volume may hold the last copy of a voter's data.
 */
export function findEarlyReplacement(
  observed: ObservedCluster,
  outdated: readonly ObservedPod[],
): ObservedPod | undefined {
  const candidates = outdated.filter((pod) => !pod.deleting).toReversed();
  const newcomer = candidates.find((pod) => !isListedVoter(observed, pod.name) && isIdle(observed, pod));
  if (newcomer !== undefined) {
    return newcomer;
  }
  const gaps = healthGapsOf(observed);
  const only = gaps.length === 1 ? candidates.find((pod) => pod === gaps[0]?.pod) : undefined;
  if (only !== undefined && isBroken(observed, only) && !isTooSmallToRoll(observed)) {
    return only;
  }
  const replaced = observed.pods.filter((pod) => !outdated.includes(pod));
  return isEphemeral(observed) || replaced.some((pod) => isStuck(observed, pod))
    ? undefined
    : candidates.find(
        (pod) => (recoveryDeadlineMs(observed, pod) ?? Number.POSITIVE_INFINITY) <= observed.nowMs,
      );
}

/** Returns when a timeout next allows one of the `outdated` Pods to be replaced early. */
export function nextEarlyReplacementMs(
  observed: ObservedCluster,
  outdated: readonly ObservedPod[],
): number | undefined {
  const laterMs = outdated
    .flatMap((pod) => recoveryDeadlineMs(observed, pod) ?? [])
    .filter((ms) => ms > observed.nowMs);
  return laterMs.length === 0 ? undefined : Math.min(...laterMs);
}

/** Returns the time after which a member that is not serving is no longer expected to recover on its own. */
function recoveryDeadlineMs(observed: ObservedCluster, pod: ObservedPod): number | undefined {
  if (isIdle(observed, pod) && isStuck(observed, pod)) {
    return observed.nowMs;
  }
  const status = freshStatus(observed, pod);
  // A newly started agent reports `absent` until it has checked etcd.
  if (
    pod.ready ||
    status === undefined ||
    status.etcd.state === 'absent' ||
    reportsServing(observed, status)
  ) {
    return undefined;
  }
  const available = findCondition(observed.cluster.status, 'Available');
  const unavailableSince = available?.status === 'False' ? available.lastTransitionTime : undefined;
  // While members cannot elect a leader, their decisions keep changing, so prefer the time of the Available condition.
  return Date.parse(unavailableSince ?? status.decision.since) + DOWN_MS;
}

/**
 * Returns whether etcd is not running or is waiting for its configuration, so that replacing the Pod interrupts
 * nothing.
 */
function isIdle(observed: ObservedCluster, pod: ObservedPod): boolean {
  const state = freshStatus(observed, pod)?.etcd.state;
  return !pod.ready && (!pod.etcdRuns || state === 'at-gate' || state === 'gate-unusable');
}

/**
 * Returns whether the Pod is unhealthy. A single failed probe or a restarting agent does not justify an early
 * replacement.
 */
function isBroken(observed: ObservedCluster, pod: ObservedPod): boolean {
  const seemsToServe = pod.ready || agentReportsServing(observed, pod);
  return pod.problem !== undefined || !seemsToServe || hasStalePeerUrl(observed, pod);
}

/** Returns whether replacing a voter's Pod would delete data that no remaining quorum could restore. */
export function isTooSmallToRoll(observed: ObservedCluster): boolean {
  const voters = membershipOf(observed).members.filter(mayHaveVoted).length;
  return isEphemeral(observed) && formationOf(observed) === 'Formed' && voters < FAULT_TOLERANT_VOTERS_MIN;
}
