import type { Reason } from '../../../model/reason.ts';
import { saysDataDiffers } from '../../../resources/diagnosis/attention.ts';
import type { ObservedCluster, ObservedPod } from '../../../resources/read/observed-cluster.ts';
import { freshStatus, isMember, lastStatus, leaderIdOf } from '../members/member-health.ts';
import { isListedVoter } from '../members/membership.ts';
import { type Gap, gapsOf, nameGaps, serviceOf } from '../members/wholeness.ts';
import { isTooSmallToRoll, nextOutOfTurnMs, outOfTurn, VOTERS_THAT_SPARE_ONE } from './out-of-turn.ts';

/** The Pod to replace next, so that it gets the current template. */
export type RolloutPlan =
  | { readonly kind: 'complete' }
  /** Kubernetes does not report the revision of the current template yet. */
  | { readonly kind: 'unseen' }
  | { readonly kind: 'replace'; readonly pod: ObservedPod; readonly message: string }
  | {
      readonly kind: 'waiting';
      readonly message: string;
      /** When time alone may change that. */
      readonly againAtMs?: number;
    };

/**
 * Replaces one Pod at a time: followers first, the leader last, and the next one only when the cluster is whole
 * again.
 *
 * A template that does not work can be corrected without waiting for the Pods that it broke (see `outOfTurn`), nor for
 * members that cannot join before the others are replaced.
 * @param restart Pods to replace although they have the current template
 */
export function planRollout(observed: ObservedCluster, restart: readonly ObservedPod[] = []): RolloutPlan {
  const { statefulSet, pods } = observed;
  if (statefulSet === undefined || statefulSet.replicas === 0) {
    return { kind: 'complete' };
  }
  const { updateRevision, replicas } = statefulSet;
  if (updateRevision === null || statefulSet.deleting) {
    return { kind: 'unseen' };
  }
  const outdated = pods.filter((pod) => pod.ordinal < replicas && pod.revision !== updateRevision);
  const broken = outOfTurn(observed, outdated);
  if (broken !== undefined) {
    return replace(broken, OUTDATED, 'it does not serve as it is');
  }
  const [due, why] = outdated.length > 0 ? [outdated, OUTDATED] : [restart, TOO_OLD];
  const next = followersFirst(observed, due)[0];
  if (next === undefined) {
    return { kind: 'complete' };
  }
  const waits = whyNotNext(observed, due);
  if (waits === undefined) {
    return replace(next, why, whyIsNext(observed, next));
  }
  const againAtMs = nextOutOfTurnMs(observed, due);
  const again = againAtMs === undefined ? {} : { againAtMs };
  return { kind: 'waiting', message: `${count(due)} to be replaced; ${waits}.`, ...again };
}

/** What is wrong with a Pod, in a clause. */
const OUTDATED = 'whose template is outdated';
const TOO_OLD = 'whose log has entries of etcd 3.5';

/** Whether some Pods have an outdated template. */
export function isRollingOut({ kind }: RolloutPlan): boolean {
  return kind === 'replace' || kind === 'waiting';
}

/** Why no voter may be restarted now, in a clause. */
function whyNotNext(observed: ObservedCluster, due: readonly ObservedPod[]): string | undefined {
  const gaps = gapsOf(observed).filter((gap) => !isKeptOut(observed, gap, due));
  if (gaps.length > 0) {
    return `waiting for ${nameGaps(gaps)}`;
  }
  if (isTooSmallToRoll(observed)) {
    return `that would delete the ephemeral data of a cluster this small, so set spec.size to ${VOTERS_THAT_SPARE_ONE} first`;
  }
  const decisions = observed.pods.flatMap((pod) => freshStatus(observed, pod)?.decision ?? []);
  const differs = decisions.find(({ reason }) => saysDataDiffers(reason));
  if (differs !== undefined) {
    return `members hold different data, so none is restarted (${differs.reason})`;
  }
  return leadersNamed(observed).size > 1 ? 'waiting for the members to agree on a leader' : undefined;
}

/**
 * Whether a newcomer can join only once the Pods that are `due` are replaced: they go by names of another domain, which
 * nobody resolves. Its own names are good, since an agent registers its member only once they are published.
 */
function isKeptOut(observed: ObservedCluster, { name, pod }: Gap, due: readonly ObservedPod[]): boolean {
  const status = pod === undefined || due.includes(pod) ? undefined : freshStatus(observed, pod);
  if (status === undefined || isListedVoter(observed, name) || !REGISTERS.has(status.decision.reason)) {
    return false;
  }
  const services = due.flatMap((each) => lastStatus(each)?.peerUrl ?? []).map(serviceOf);
  return services.some((service) => service !== serviceOf(status.peerUrl));
}

/** What an agent says whose member is about to register with a leader. */
const REGISTERS: ReadonlySet<string> = new Set<Reason>(['PeerUrlDiffers', 'NotListed', 'LeaderDisagrees']);

function leadersNamed(observed: ObservedCluster): ReadonlySet<string | null> {
  return new Set(observed.pods.flatMap((pod) => freshStatus(observed, pod)?.etcd.leaderId ?? []));
}

/** Followers first, the highest ordinal before the others. */
function followersFirst(observed: ObservedCluster, pods: readonly ObservedPod[]): readonly ObservedPod[] {
  const leader = leaderIdOf(observed);
  const rank = (pod: ObservedPod): number => (isMember(observed, pod, leader) ? -1 : pod.ordinal);
  return pods.toSorted((a, b) => rank(b) - rank(a));
}

function whyIsNext(observed: ObservedCluster, pod: ObservedPod): string {
  if (observed.pods.length < VOTERS_THAT_SPARE_ONE) {
    return 'with so few members there is no quorum until it is back';
  }
  return isMember(observed, pod, leaderIdOf(observed)) ? 'it leads, so it is the last' : 'it follows';
}

function replace(pod: ObservedPod, wrong: string, whyNow: string): RolloutPlan {
  return { kind: 'replace', pod, message: `Replacing ${pod.name}, ${wrong}: ${whyNow}.` };
}

function count({ length }: readonly ObservedPod[]): string {
  return length === 1 ? '1 Pod is' : `${length} Pods are`;
}
