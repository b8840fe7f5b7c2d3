/** What `why` says. */

import {
  type Cause,
  findCause,
  suggestCommand,
  summarizeSymptom,
} from '../../resources/diagnosis/diagnosis-table.ts';
import type { Programs } from '../../resources/diagnosis/patch-command.ts';
import type { Happening, Observation } from '../inspect/observation.ts';
import { isStatusConfirmed } from './contradictions.ts';
import { findTroubles } from './find-troubles.ts';
import { timelineOf } from './timeline.ts';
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
  readonly timeline: readonly Happening[];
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
    otherwise: allIsWell(observation, member),
    timeline: timelineOf(observation, member),
    unseen: observation.unseen,
  };
}

function allIsWell(observation: Observation, member: string | undefined): string {
  const { cluster, pods = [] } = observation;
  const { name } = cluster.metadata;
  if (member !== undefined) {
    return `${member} serves.`;
  }
  const { phase = 'Creating', conditions = [] } = cluster.status ?? {};
  const progress = conditions.find(({ type, status }) => type === 'Progressing' && status === 'True');
  const serving = pods.filter(({ ready }) => ready).length;
  if (progress === undefined && !isStatusConfirmed(observation)) {
    return `The status of ${name} reports no problem, but neither a member nor the operator's Lease could confirm that.`;
  }
  return progress === undefined
    ? `${name} is well: ${serving} of ${cluster.spec.size ?? serving} members serve.`
    : `${name} is ${phase}, which takes its time: ${progress.message}`;
}
