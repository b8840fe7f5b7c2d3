/**
 * The one way to take a member down, for rollouts, volume replacements and defragmentation. A restore stops all members
 * on purpose, so it uses only the check that their replacements can start.
 */

import { findUnconnectedPair, type PeerLinks } from '../model/peer-links.ts';
import type { ObservedPod, ObservedStatefulSet } from '../resources/read/observed-cluster.ts';

type Workload = {
  readonly statefulSet: ObservedStatefulSet | undefined;
  readonly pods: readonly Pick<ObservedPod, 'name' | 'ordinal' | 'revision' | 'ready' | 'problem'>[];
};

type TakeDownRequest = {
  readonly member: string;
  /** The names of all voters. */
  readonly voters: readonly string[];
  /** False if the member seems to be down already, and keeps its data. Nothing is lost unless it serves after all. */
  readonly isNeeded: boolean;
  /** See `whyReplacementMayNotStart`. */
  readonly replacementProblem: string | undefined;
};

type TakeDownPorts<T> = {
  /** Asks a member now whether it serves. No response means that it does not. */
  serves(member: string): Promise<boolean>;
  /** Asks a member now to which other members it is connected. */
  links?(member: string): Promise<PeerLinks | undefined>;
  stop(): Promise<T>;
};

/** `awaited` is a phrase that follows "Waiting for". */
export type TakeDownResult<T> = { readonly stopped: T } | { readonly awaited: string };

/** Stops the member if all other voters serve at this moment. A report is no proof, because silence takes time to notice. */
export async function takeDownMember<T>(
  { member, voters, isNeeded, replacementProblem }: TakeDownRequest,
  ports: TakeDownPorts<T>,
): Promise<TakeDownResult<T>> {
  if (!isNeeded && !(await ports.serves(member))) {
    return { stopped: await ports.stop() };
  }
  if (replacementProblem !== undefined) {
    return { awaited: `a replacement that can start: ${replacementProblem}` };
  }

  const others = voters.filter((name) => name !== member);
  // Each ready member reaches the leader, but maybe no other member.
  const pair = findUnconnectedPair(await Promise.all(others.map(async (name) => ports.links?.(name))));
  const answers = await Promise.all(others.map((name) => ports.serves(name)));
  const silent = others.filter((_, index) => answers[index] !== true);
  if (silent.length > 0) {
    return { awaited: `${silent.join(', ')} to serve` };
  }
  return pair === undefined
    ? { stopped: await ports.stop() }
    : {
        awaited: `${pair} to connect to each other (DNS caches can keep old addresses for 30 s; after that, check the network between these Pods)`,
      };
}

/**
 * Returns why a Pod that is deleted now might not come back, as a clause. Its replacement gets the current template.
 *
 * @param mayTry whether this Pod may be the first with a new template, as in a rollout
 */
export function whyReplacementMayNotStart(
  { statefulSet, pods }: Workload,
  mayTry: boolean,
): string | undefined {
  if (statefulSet === undefined || statefulSet.deleting || statefulSet.updateRevision === null) {
    return 'Kubernetes has not processed the latest change to the StatefulSet';
  }
  const { problem, replicas, updateRevision } = statefulSet;
  const members = pods.filter(({ ordinal }) => ordinal < replicas);
  if (problem !== undefined && members.length < replicas) {
    return `the StatefulSet cannot create a Pod (${problem.message})`;
  }

  const current = members.filter(({ revision }) => revision === updateRevision);
  const stuck = current.find((pod) => pod.problem !== undefined);
  if (current.length === members.length) {
    return undefined;
  }
  if (stuck?.problem !== undefined) {
    return `${stuck.name} cannot run with the current template (${stuck.problem.message})`;
  }
  return mayTry || current.some(({ ready }) => ready)
    ? undefined
    : 'no member has served with the current template yet';
}
