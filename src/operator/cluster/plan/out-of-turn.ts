/**
 * Pods that a correction may replace although members are not well: a correction never waits for what only it can mend.
 * Nor does a template that does not work cost more than the first member that got it.
 */

import type { ObservedCluster, ObservedPod } from '../../../resources/read/observed-cluster.ts';
import { formationOf } from '../members/formation.ts';
import { freshStatus, saysItServes } from '../members/member-health.ts';
import { isListedVoter, mayHaveVoted, membershipOf } from '../members/membership.ts';
import { isStuck } from '../members/pod-report.ts';
import { gapsOf, isListedOtherwise } from '../members/wholeness.ts';

/** With fewer voters, nothing can be written while one of them restarts. */
export const VOTERS_THAT_SPARE_ONE = 3;

/** Members that start, or lose each other for a moment, serve again within this time. */
const DOWN_MS = 60_000;

/**
 * The first of the `outdated` Pods that may be replaced now:
 * - a newcomer that does not run, since nothing is lost by it;
 * - a Pod that is all that is wrong with the cluster;
 * - a voter that needs help or has been down for long, unless a Pod that was replaced already needs help, too.
 *
 * A volume that goes with its Pod may hold the last copy of a voter's data, so there the last does not hold.
 */
export function outOfTurn(
  observed: ObservedCluster,
  outdated: readonly ObservedPod[],
): ObservedPod | undefined {
  const there = outdated.filter((pod) => !pod.deleting).toReversed();
  const newcomer = there.find((pod) => !isListedVoter(observed, pod.name) && isIdle(observed, pod));
  if (newcomer !== undefined) {
    return newcomer;
  }
  const gaps = gapsOf(observed);
  const only = gaps.length === 1 ? there.find((pod) => pod === gaps[0]?.pod) : undefined;
  if (only !== undefined && isBroken(observed, only) && !isTooSmallToRoll(observed)) {
    return only;
  }
  const replaced = observed.pods.filter((pod) => !outdated.includes(pod));
  return isEphemeral(observed) || replaced.some((pod) => isStuck(observed, pod))
    ? undefined
    : there.find((pod) => (goneAtMs(observed, pod) ?? Number.POSITIVE_INFINITY) <= observed.nowMs);
}

/** When time alone lets one of the `outdated` Pods be replaced out of turn. */
export function nextOutOfTurnMs(
  observed: ObservedCluster,
  outdated: readonly ObservedPod[],
): number | undefined {
  const laterMs = outdated
    .flatMap((pod) => goneAtMs(observed, pod) ?? [])
    .filter((ms) => ms > observed.nowMs);
  return laterMs.length === 0 ? undefined : Math.min(...laterMs);
}

/** From when on a member that does not serve is not expected to come back by itself. */
function goneAtMs(observed: ObservedCluster, pod: ObservedPod): number | undefined {
  if (isIdle(observed, pod) && isStuck(observed, pod)) {
    return observed.nowMs;
  }
  const status = freshStatus(observed, pod);
  // An agent that has just started has not looked yet.
  if (pod.ready || status === undefined || status.etcd.state === 'absent' || saysItServes(observed, status)) {
    return undefined;
  }
  const available = observed.cluster.status?.conditions?.find(({ type }) => type === 'Available');
  const nobodyServesSince = available?.status === 'False' ? available.lastTransitionTime : undefined;
  // Members that cannot agree on a leader change their minds all the time.
  return Date.parse(nobodyServesSince ?? status.decision.since) + DOWN_MS;
}

/** Whether etcd does not run, or waits for its configuration, so that replacing the Pod stops nothing. */
function isIdle(observed: ObservedCluster, pod: ObservedPod): boolean {
  const state = freshStatus(observed, pod)?.etcd.state;
  return !pod.ready && (!pod.etcdRuns || state === 'at-gate' || state === 'gate-unusable');
}

export function isEphemeral({ cluster }: ObservedCluster): boolean {
  return cluster.spec.storage?.medium === 'Ephemeral';
}

/** A single failed probe or a restarting agent is no reason to replace a Pod out of turn. */
function isBroken(observed: ObservedCluster, pod: ObservedPod): boolean {
  const status = freshStatus(observed, pod);
  const seemsToServe = pod.ready || (status !== undefined && saysItServes(observed, status));
  return pod.problem !== undefined || !seemsToServe || isListedOtherwise(observed, pod);
}

/** Returns whether replacing a voter's Pod would delete data that no quorum could give back. */
export function isTooSmallToRoll(observed: ObservedCluster): boolean {
  const voters = membershipOf(observed).members.filter(mayHaveVoted).length;
  return isEphemeral(observed) && formationOf(observed) === 'Formed' && voters < VOTERS_THAT_SPARE_ONE;
}
