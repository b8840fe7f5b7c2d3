/** What to do with data that is older than the cluster. A human decides, by an annotation. */

import { ADOPT_ANNOTATION, DISCARD_ANNOTATION } from '../../../api/annotations.ts';
import type { AgentStatus } from '../../../model/agent-status.ts';
import type { BlockedRecord, FormationRecord, UnformedRecord } from '../../../model/formation-record.ts';
import { type EtcdId, etcdIdOfHex } from '../../../model/member.ts';
import { podNameOf } from '../../../model/naming.ts';
import type { ObservedCluster } from '../../../resources/read/observed-cluster.ts';
import { freshStatus } from '../members/member-health.ts';
import { ordinalsOf } from '../members/wholeness.ts';

export type OldDataPlan =
  /** The formation is not blocked by old data. */
  | { readonly kind: 'none' }
  /** There is no annotation, or it cannot be followed; `message` says what to do. */
  | { readonly kind: 'waiting'; readonly message: string }
  /** The formation record to write, in place of the one with this resourceVersion. */
  | { readonly kind: 'decided'; readonly record: FormationRecord; readonly resourceVersion: string };

/** What the formation record of a cluster that is blocked by old data is to say. */
export function planOldData(observed: ObservedCluster): OldDataPlan {
  const { record, cluster } = observed;
  if (record.kind !== 'present' || record.record.phase !== 'Blocked') {
    return { kind: 'none' };
  }
  const adopt = cluster.metadata.annotations?.[ADOPT_ANNOTATION];
  const discard = cluster.metadata.annotations?.[DISCARD_ANNOTATION];
  if (adopt !== undefined && discard !== undefined) {
    return waiting(
      `Both ${ADOPT_ANNOTATION} and ${DISCARD_ANNOTATION} are set, and they contradict each other: remove one.`,
    );
  }
  const survey = surveyOf(observed);
  const { resourceVersion } = record;
  if (discard !== undefined) {
    const problem = whyNotDiscard(survey, discard);
    return problem === undefined
      ? { kind: 'decided', record: discarding(record.record), resourceVersion }
      : waiting(`${survey.text} ${problem}`);
  }
  if (adopt === undefined && survey.isAllEmpty) {
    return { kind: 'decided', record: startingEmpty(record.record), resourceVersion };
  }
  if (adopt === undefined) {
    return waiting(
      `${survey.text} To go on with that data, annotate the EtcdCluster ${cluster.metadata.name} with ${ADOPT_ANNOTATION}=true; to set it aside and start empty, with ${DISCARD_ANNOTATION}=true.`,
    );
  }
  const meant = whichToAdopt(survey, adopt);
  const next = 'problem' in meant ? meant : adopted(record.record, meant.clusterId, survey);
  return 'problem' in next
    ? waiting(`${survey.text} ${next.problem}`)
    : { kind: 'decided', record: next, resourceVersion };
}

type Found = { readonly pod: string; readonly data: NonNullable<AgentStatus['data']> };

type Survey = {
  readonly found: readonly Found[];
  /** Pods whose agents have not reported yet what is on their volume. */
  readonly unheard: readonly string[];
  /** Pods whose volume holds something that cannot be read as data of etcd. */
  readonly unreadable: readonly string[];
  /** Whether every volume is known to hold nothing, so that there is nothing to decide about. */
  readonly isAllEmpty: boolean;
  readonly text: string;
};

/** What the agents report of their volumes while etcd waits to be started. */
function surveyOf(observed: ObservedCluster): Survey {
  const found: Found[] = [];
  const unheard: string[] = [];
  const unreadable: string[] = [];
  const empty: string[] = [];
  const replicas = observed.statefulSet?.replicas ?? 0;
  let seenEmpty = 0;
  for (const ordinal of ordinalsOf(replicas)) {
    const name = podNameOf(observed.cluster.metadata.name, ordinal);
    const pod = observed.pods.find((each) => each.ordinal === ordinal);
    const status = pod === undefined ? undefined : freshStatus(observed, pod);
    if (status === undefined || status.etcd.state !== 'at-gate') {
      unheard.push(name);
    } else if (status.data !== null) {
      found.push({ pod: name, data: status.data });
    } else {
      (status.hasData ? unreadable : empty).push(name);
      seenEmpty += Number(status.isEmpty === true);
    }
  }
  const text = [
    ...found.map(({ pod, data }) => `${pod} holds member ${data.memberId} of cluster ${data.clusterId}.`),
    ...saying(unreadable, 'holds data that cannot be read', 'hold data that cannot be read'),
    ...saying(empty, 'is empty', 'are empty'),
    ...saying(unheard, 'has not reported yet what it holds', 'have not reported yet what they hold'),
  ].join(' ');
  const hasOthers = observed.claims.some(({ ordinal, deleting }) => ordinal >= replicas && !deleting);
  return {
    found,
    unheard,
    unreadable,
    isAllEmpty: seenEmpty > 0 && seenEmpty === replicas && !hasOthers,
    text,
  };
}

function saying(names: readonly string[], one: string, many: string): readonly string[] {
  return names.length === 0 ? [] : [`${names.join(', ')} ${names.length === 1 ? one : many}.`];
}

/** All data is set aside, so an ID only has to match what is there. */
function whyNotDiscard({ found, unheard, unreadable }: Survey, value: string): string | undefined {
  if (value === 'true') {
    return undefined;
  }
  const clusterId = etcdIdOfHex(value);
  if (clusterId === undefined) {
    return illegible(DISCARD_ANNOTATION, value);
  }
  const isAllThereIs =
    unheard.length === 0 &&
    unreadable.length === 0 &&
    found.every(({ data }) => data.clusterId === clusterId);
  return isAllThereIs
    ? undefined
    : `All data would be set aside, not only that of cluster ${clusterId}. If you want that, set ${DISCARD_ANNOTATION}=true.`;
}

type Problem = { readonly problem: string };

/** The value `true` is enough only when all volumes are known to hold data of one cluster. */
function whichToAdopt(
  { found, unheard, unreadable }: Survey,
  value: string,
): { readonly clusterId: EtcdId } | Problem {
  const ids = [...new Set(found.map(({ data }) => data.clusterId))];
  if (value !== 'true') {
    const clusterId = etcdIdOfHex(value);
    if (clusterId === undefined) {
      return { problem: illegible(ADOPT_ANNOTATION, value) };
    }
    return ids.includes(clusterId)
      ? { clusterId }
      : { problem: `No volume is known to hold data of cluster ${clusterId}.` };
  }
  if (unheard.length > 0) {
    return { problem: `Waiting for ${unheard.join(', ')}.` };
  }
  const [clusterId] = ids;
  if (clusterId === undefined) {
    return { problem: 'There is no data to adopt.' };
  }
  return ids.length > 1 || unreadable.length > 0
    ? {
        problem: `It may be the data of more than one cluster. Name the one to adopt, such as ${ADOPT_ANNOTATION}=${clusterId}.`,
      }
    : { clusterId };
}

function illegible(annotation: string, value: string): string {
  return `${annotation} is "${value}". Set it to true, or to the ID of a cluster in hexadecimal.`;
}

function discarding(record: BlockedRecord): FormationRecord {
  return { ...startingEmpty(record), discarding: true };
}

function startingEmpty({ clusterUid, generation, maxLearners }: BlockedRecord): UnformedRecord {
  return { phase: 'Unformed', clusterUid, generation, maxLearners };
}

/**
 * Generation and learner limit are taken from what the volumes note. A member of another generation belongs to
 * another cluster, and members with different limits can end up with different member lists. Data without notes was
 * written by plain etcd.
 */
function adopted(
  { clusterUid }: BlockedRecord,
  clusterId: EtcdId,
  { found }: Survey,
): FormationRecord | Problem {
  const of = found.filter(({ data }) => data.clusterId === clusterId);
  const generation = Math.max(1, ...of.map(({ data }) => data.generation ?? 1));
  const limits = new Set(of.map(({ data }) => data.maxLearners ?? 1));
  const [maxLearners = 1] = limits;
  return limits.size > 1
    ? {
        problem: `The volumes of cluster ${clusterId} were written with different limits of learners (${[...limits].join(', ')}). Their member lists could diverge, so they are not started together.`,
      }
    : { phase: 'Formed', clusterUid, generation, maxLearners, clusterId };
}

function waiting(message: string): OldDataPlan {
  return { kind: 'waiting', message };
}
