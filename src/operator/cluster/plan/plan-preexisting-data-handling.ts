/** What to do with data that is older than the cluster. The user decides by setting an annotation. */

import { ADOPT_ANNOTATION, DISCARD_ANNOTATION } from '../../../api/annotations.ts';
import { describeMissingAuth, missingAuthSettings } from '../../../api/existing-auth.ts';
import { freshStatus } from '../../../cluster/members/member-health.ts';
import type { AgentStatus } from '../../../model/agent-status.ts';
import type {
  BlockedRecord,
  FormationRecord,
  UnformedRecord,
} from '../../../model/cluster-formation-record.ts';
import { type EtcdId, etcdIdOfHex } from '../../../model/member.ts';
import { ordinalsOf, podNameOf } from '../../../model/member-names-and-urls.ts';
import type { ObservedCluster } from '../../../resources/read/observed-cluster.ts';

export type OldDataPlan =
  /** Formation is not blocked by old data. */
  | { readonly kind: 'none' }
  /** The annotation is missing or cannot be applied. `message` explains what to do. */
  | { readonly kind: 'waiting'; readonly message: string }
  /** The formation record to write, replacing the record with this resourceVersion. */
  | { readonly kind: 'decided'; readonly record: FormationRecord; readonly resourceVersion: string };

/** Plans the next formation record of a cluster that is blocked by old data. */
export function planOldData(observed: ObservedCluster): OldDataPlan {
  const { record, cluster } = observed;
  if (record.kind !== 'present' || record.record.phase !== 'Blocked') {
    return { kind: 'none' };
  }
  const adopt = cluster.metadata.annotations?.[ADOPT_ANNOTATION];
  const discard = cluster.metadata.annotations?.[DISCARD_ANNOTATION];
  if (adopt !== undefined && discard !== undefined) {
    return waiting(
      `The annotations ${ADOPT_ANNOTATION} and ${DISCARD_ANNOTATION} are both set and conflict with each other. Remove one of them.`,
    );
  }
  const survey = surveyOf(observed);
  const { resourceVersion } = record;
  if (discard !== undefined) {
    const problem = whyNotDiscard(survey, discard);
    return problem === undefined
      ? { kind: 'decided', record: discardingRecord(record.record), resourceVersion }
      : waiting(`${survey.text} ${problem}`);
  }
  if (adopt === undefined && survey.isAllEmpty) {
    return { kind: 'decided', record: unformedRecord(record.record), resourceVersion };
  }
  if (adopt === undefined) {
    return waiting(
      `${survey.text} ${describeAuthOf(observed, survey)}To use the existing data, annotate the EtcdCluster ${cluster.metadata.name} with ${ADOPT_ANNOTATION}=true. To quarantine the data and start empty, annotate it with ${DISCARD_ANNOTATION}=true.`,
    );
  }
  const chosen = whichToAdopt(survey, adopt);
  const next = 'problem' in chosen ? chosen : adoptedRecord(record.record, chosen.clusterId, survey);
  if ('problem' in next) {
    return waiting(`${survey.text} ${next.problem}`);
  }
  const notYet = whyNotAdoptAuth(observed, survey);
  return notYet === undefined ? { kind: 'decided', record: next, resourceVersion } : waiting(notYet);
}

type Found = { readonly pod: string; readonly data: NonNullable<AgentStatus['data']> };

type Survey = {
  readonly found: readonly Found[];
  /** Pods whose agents have not yet reported the contents of their volume. */
  readonly unreported: readonly string[];
  /** Pods whose volume holds files that cannot be read as etcd data. */
  readonly unreadable: readonly string[];
  /** Whether every volume is known to be empty, so that no decision is needed. */
  readonly isAllEmpty: boolean;
  readonly text: string;
};

/** Collects what the agents report about their volumes while etcd waits to be started. */
function surveyOf(observed: ObservedCluster): Survey {
  const found: Found[] = [];
  const unreported: string[] = [];
  const unreadable: string[] = [];
  const empty: string[] = [];
  const replicas = observed.statefulSet?.replicas ?? 0;
  let seenEmpty = 0;
  for (const ordinal of ordinalsOf(replicas)) {
    const name = podNameOf(observed.cluster.metadata.name, ordinal);
    const pod = observed.pods.find((each) => each.ordinal === ordinal);
    const status = pod === undefined ? undefined : freshStatus(observed, pod);
    if (status === undefined || status.etcd.state !== 'at-gate') {
      unreported.push(name);
    } else if (status.data !== null) {
      found.push({ pod: name, data: status.data });
    } else {
      (status.hasData ? unreadable : empty).push(name);
      seenEmpty += Number(status.isEmpty === true);
    }
  }
  const text = [
    ...found.map(
      ({ pod, data }) => `${pod} has the data of member ${data.memberId} in cluster ${data.clusterId}.`,
    ),
    ...describePods(unreadable, 'has unreadable data', 'have unreadable data'),
    ...describePods(empty, 'has an empty volume', 'have empty volumes'),
    ...describePods(
      unreported,
      'has not reported its volume contents yet',
      'have not reported their volume contents yet',
    ),
  ].join(' ');
  const hasOthers = observed.claims.some(({ ordinal, deleting }) => ordinal >= replicas && !deleting);
  return {
    found,
    unreported,
    unreadable,
    isAllEmpty: seenEmpty > 0 && seenEmpty === replicas && !hasOthers,
    text,
  };
}

/** Returns sentences, followed by a space, if the data needs authentication settings that the spec does not have. */
function describeAuthOf({ cluster }: ObservedCluster, { found }: Survey): string {
  const missing = missingAuthSettings(cluster.spec.security);
  return missing === undefined || !found.some(({ data }) => data.hasUnmanagedAuth)
    ? ''
    : `The data has authentication enabled, and the EtcdCluster is not set up to take it over. ${describeMissingAuth(cluster.metadata, missing)} `;
}

function whyNotAdoptAuth(observed: ObservedCluster, survey: Survey): string | undefined {
  const missing = describeAuthOf(observed, survey).trimEnd();
  if (missing !== '') {
    return missing;
  }
  const lacksCertificates = observed.pods.some(({ tls }) => tls.client === 'plain');
  return lacksCertificates && survey.found.some(({ data }) => data.hasUnmanagedAuth)
    ? 'Waiting for the Pods to be replaced, so that the agents have the certificates with which they authenticate.'
    : undefined;
}

function describePods(names: readonly string[], one: string, many: string): readonly string[] {
  return names.length === 0 ? [] : [`${names.join(', ')} ${names.length === 1 ? one : many}.`];
}

/**
 * Returns why the discard annotation cannot be applied. All data is quarantined, so a cluster ID must match all of it.
 */
function whyNotDiscard({ found, unreported, unreadable }: Survey, value: string): string | undefined {
  if (value === 'true') {
    return undefined;
  }
  const clusterId = etcdIdOfHex(value);
  if (clusterId === undefined) {
    return invalidValueText(DISCARD_ANNOTATION, value);
  }
  const isAllThereIs =
    unreported.length === 0 &&
    unreadable.length === 0 &&
    found.every(({ data }) => data.clusterId === clusterId);
  return isAllThereIs
    ? undefined
    : `Discarding would quarantine the data on all volumes, which may include more than the data of cluster ${clusterId}. To discard all data, set ${DISCARD_ANNOTATION}=true.`;
}

type Problem = { readonly problem: string };

/** Returns the cluster to adopt. The value `true` is sufficient only if all data is known to belong to one cluster. */
function whichToAdopt(
  { found, unreported, unreadable }: Survey,
  value: string,
): { readonly clusterId: EtcdId } | Problem {
  const ids = [...new Set(found.map(({ data }) => data.clusterId))];
  if (value !== 'true') {
    const clusterId = etcdIdOfHex(value);
    if (clusterId === undefined) {
      return { problem: invalidValueText(ADOPT_ANNOTATION, value) };
    }
    return ids.includes(clusterId)
      ? { clusterId }
      : { problem: `Cannot adopt cluster ${clusterId}: no volume is known to hold its data.` };
  }
  if (unreported.length > 0) {
    return {
      problem: `Waiting for ${unreported.join(', ')} to report the volume contents before adopting the existing data.`,
    };
  }
  const [clusterId] = ids;
  if (clusterId === undefined) {
    return { problem: 'There is no data to adopt.' };
  }
  return ids.length > 1 || unreadable.length > 0
    ? {
        problem: `The volumes may hold data of more than one cluster. Specify the cluster ID to adopt, for example ${ADOPT_ANNOTATION}=${clusterId}.`,
      }
    : { clusterId };
}

function invalidValueText(annotation: string, value: string): string {
  return `The annotation ${annotation} has the invalid value "${value}". Set it to true or to a hexadecimal cluster ID.`;
}

function discardingRecord(record: BlockedRecord): FormationRecord {
  return { ...unformedRecord(record), discarding: true };
}

function unformedRecord({ clusterUid, generation, maxLearners }: BlockedRecord): UnformedRecord {
  return { phase: 'Unformed', clusterUid, generation, maxLearners };
}

/**
 * Returns the record for adopted data, with the generation and the learner limit from the volume markers. A member of
 * another generation belongs to another cluster, and members with different limits can end up with different member
 * lists. Data without a marker was written by plain etcd.
 */
function adoptedRecord(
  { clusterUid }: BlockedRecord,
  clusterId: EtcdId,
  { found }: Survey,
): FormationRecord | Problem {
  const matching = found.filter(({ data }) => data.clusterId === clusterId);
  const generation = Math.max(1, ...matching.map(({ data }) => data.generation ?? 1));
  const limits = new Set(matching.map(({ data }) => data.maxLearners ?? 1));
  const [maxLearners = 1] = limits;
  return limits.size > 1
    ? {
        problem: `Cannot adopt cluster ${clusterId}: its volumes were written with different learner limits (${[...limits].join(', ')}), set by the etcd option max-learners. If these members were started together, their member lists could diverge.`,
      }
    : { phase: 'Formed', clusterUid, generation, maxLearners, clusterId };
}

function waiting(message: string): OldDataPlan {
  return { kind: 'waiting', message };
}
