/** What `why` says. */

import {
  type Cause,
  findCause,
  suggestCommand,
  summarizeSymptom,
} from '../../resources/diagnosis/diagnosis-table.ts';
import type { Programs } from '../../resources/diagnosis/patch-command.ts';
import type { Observation } from '../inspect/observation.ts';
import { isStatusConfirmed } from './contradictions.ts';
import { findTroubles, trueCondition } from './find-troubles.ts';
import { activityOf } from './normal-steps.ts';
import { type CountedEntry, timelineOf } from './timeline.ts';
import type { Trouble } from './trouble.ts';

/** A trouble that somebody can do something about. */
export type Explained = Trouble & {
  /** The row of the diagnosis table that matches the problem. */
  readonly diagnosis: Cause;
  /** The problem in one sentence. */
  readonly cause: string;
  /** What to type. */
  readonly remedy: string;
};

export type Explanation = {
  /** The cause first, then what else is wrong or follows from it; empty where all is well. */
  readonly troubles: readonly Explained[];
  /** What is under way, or that all is well, for where nothing is wrong. */
  readonly otherwise: string;
  readonly timeline: readonly CountedEntry[];
  /** What could not be looked at. */
  readonly unseen: readonly string[];
};

export function explain(
  observation: Observation,
  member: string | undefined,
  programs: Programs,
): Explanation {
  const { name } = observation.cluster.metadata;
  return {
    troubles: findTroubles(observation, member).map((trouble) => ({
      ...trouble,
      diagnosis: findCause(trouble),
      cause: summarizeSymptom(trouble, trouble.member ?? name),
      remedy: suggestCommand(trouble, { ...observation, programs }),
    })),
    otherwise: member === undefined ? describeCluster(observation) : describeMember(observation, member),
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

function describeCluster(observation: Observation): string {
  const { cluster, pods = [] } = observation;
  const { name } = cluster.metadata;
  const progress = trueCondition(cluster, 'Progressing');
  const activity = activityOf(cluster);
  if (progress !== undefined || activity !== undefined) {
    return `${name} is ${activity ?? `in phase ${cluster.status?.phase}, with a change in progress`}. ${progress?.message ?? ''}`.trim();
  }
  if (!isStatusConfirmed(observation)) {
    return `The status of ${name} reports no problem, but neither a member nor the operator's Lease could confirm that.`;
  }
  const serving = pods.filter(({ ready }) => ready).length;
  return `${name} is healthy: ${serving} of ${cluster.spec.size ?? serving} members are serving.`;
}
