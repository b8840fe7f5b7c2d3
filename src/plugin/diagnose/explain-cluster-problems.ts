/** Builds the result of `kubectl etcd why`. */

import { findConcentration } from '../../cluster/members/member-nodes.ts';
import {
  type Cause,
  findCause,
  suggestCommand,
  summarizeSymptom,
} from '../../resources/diagnosis/look-up-problem-advice.ts';
import type { CommandPrefixes } from '../../resources/diagnosis/patch-command.ts';
import type { ClusterProblem, Observation } from '../inspect/observed-cluster-state.ts';
import { findClusterProblems, trueCondition } from './find-problems.ts';
import { type CountedEntry, timelineOf } from './merge-event-timeline.ts';
import { activityOf } from './recognize-operations-in-progress.ts';
import { isStatusConfirmed } from './stale-status.ts';

/** A problem with its summary and next command. */
type ExplainedProblem = ClusterProblem & {
  /** The row of the diagnosis table that matches the problem. */
  readonly diagnosis: Cause;
  /** The problem in one sentence. */
  readonly cause: string;
  /** The next command to run. */
  readonly remedy: string;
};

export type Explanation = {
  /** The root cause first, then other problems and consequences. Empty if there is no problem. */
  readonly troubles: readonly ExplainedProblem[];
  /** The sentence to print if there is no problem: the operation in progress, or that the cluster is healthy. */
  readonly otherwise: string;
  readonly timeline: readonly CountedEntry[];
  /** What could not be read, and why. */
  readonly unseen: readonly string[];
};

export function explain(
  observation: Observation,
  member: string | undefined,
  programs: CommandPrefixes,
): Explanation {
  const { name } = observation.cluster.metadata;
  return {
    troubles: findClusterProblems(observation, member).map((problem) => ({
      ...problem,
      diagnosis: findCause(problem),
      cause: summarizeSymptom(problem, problem.member ?? name),
      remedy: suggestCommand(problem, { ...observation, programs }),
    })),
    otherwise:
      member === undefined ? describeCluster(observation, programs) : describeMember(observation, member),
    timeline: timelineOf(observation, member),
    unseen: observation.unseen,
  };
}

function describeMember({ cluster, pods = [] }: Observation, member: string): string {
  if (pods.some(({ name, ready }) => name === member && ready)) {
    return `${member} is serving.`;
  }
  const activity = activityOf(cluster);
  if (activity === undefined) {
    return `${member} is not ready.`;
  }
  const message = cluster.status?.members?.find(({ name }) => name === member)?.message ?? '';
  return `${member} is not ready yet, while ${cluster.metadata.name} is ${activity}. ${message}`.trim();
}

function describeCluster(observation: Observation, { program }: CommandPrefixes): string {
  const { cluster, pods = [], nodes = [] } = observation;
  const { name } = cluster.metadata;
  const progress = trueCondition(cluster, 'Progressing');
  const activity = activityOf(cluster);
  if (progress !== undefined || activity !== undefined) {
    return `${name} is ${activity ?? `in phase ${cluster.status?.phase}, with a change in progress`}. ${progress?.message ?? ''}`.trim();
  }
  if (observation.release?.agentsUnread !== undefined) {
    return `The Pods of ${name} show no problem, but the status of the agents could not be read.`;
  }
  if (observation.release === undefined && !isStatusConfirmed(observation)) {
    return `The status of ${name} reports no problem, but may be outdated: neither a member nor the operator's Lease could confirm that the status is current.`;
  }
  const serving = pods.filter(({ ready }) => ready).length;
  const crowded = findConcentration(pods, nodes);
  const advice = crowded
    ? `\n${crowded.message} Next: ${program} replace ${name} ${crowded.member.name}`
    : '';
  return `${name} is healthy: ${serving} of ${cluster.spec.size ?? serving} members are serving.${advice}`;
}

export type ProblemGroup = {
  /** One sentence that names all affected members. */
  readonly summary: string;
  /** The problem whose message and command represent the group. */
  readonly first: ExplainedProblem;
  readonly problems: readonly ExplainedProblem[];
};

/**
 * Groups the members that have the same problem, so that `why` states each cause once. Returns the groups in the order
 * of their first problems.
 */
export function groupProblems(all: readonly ExplainedProblem[]): readonly ProblemGroup[] {
  const groups = Map.groupBy(all, (problem) =>
    problem.member === undefined ? problem : `${problem.diagnosis} ${summarizeSymptom(problem, '')}`,
  );
  return [...groups.values()].flatMap((problems) => {
    const [first] = problems;
    if (first === undefined) {
      return [];
    }
    const members = [...new Set(problems.flatMap(({ member }) => member ?? []))];
    const summary = members.length < 2 ? first.cause : summarizeSymptom(first, joinNames(members));
    return { summary, first, problems };
  });
}

function joinNames(names: readonly string[]): string {
  return `${names.slice(0, -1).join(', ')} and ${names.at(-1)}`;
}
