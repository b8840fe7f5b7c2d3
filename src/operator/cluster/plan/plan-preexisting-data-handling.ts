/** What to do with data that is older than the cluster. The user decides by setting an annotation. */

import { ADOPT_ANNOTATION, DISCARD_ANNOTATION } from '../../../api/annotations.ts';
import { describeMissingAuth, missingAuthSettings } from '../../../api/existing-auth.ts';
import { type Survey, surveyVolumes } from '../../../cluster/adoption/survey-volumes.ts';
import { podReport } from '../../../cluster/members/describe-pod-state.ts';
import type { AdoptionRecord } from '../../../model/adoption-record.ts';
import type {
  BlockedRecord,
  FormationRecord,
  UnformedRecord,
} from '../../../model/cluster-formation-record.ts';
import { etcdIdOfHex } from '../../../model/member.ts';
import type { ObservedCluster } from '../../../resources/read/observed-cluster.ts';
import { planAdoption } from './plan-adoption.ts';

export type OldDataPlan =
  /** Formation is not blocked by old data. */
  | { readonly kind: 'none' }
  /** No data has been found so far, and some volumes have not been read yet. */
  | { readonly kind: 'surveying'; readonly message: string }
  /** The annotation is missing or cannot be applied. `message` explains what to do. */
  | { readonly kind: 'waiting'; readonly message: string }
  /** The formation record to write, replacing the record with this resourceVersion. */
  | {
      readonly kind: 'decided';
      readonly record: FormationRecord;
      readonly adoption?: AdoptionRecord;
      readonly resourceVersion: string;
    };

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

  const survey = surveyVolumes(observed);
  const { resourceVersion } = record;
  if (discard !== undefined) {
    const problem = whyNotDiscard(survey, discard);
    return problem === undefined
      ? { kind: 'decided', record: { ...unformedRecord(record.record), discarding: true }, resourceVersion }
      : waiting(`${survey.text} ${problem}`);
  }
  if (adopt === undefined && survey.isAllEmpty) {
    return { kind: 'decided', record: unformedRecord(record.record), resourceVersion };
  }
  if (adopt === undefined) {
    return awaitDecision(observed, survey);
  }

  const next = planAdoption(observed, survey, adopt);
  if ('problem' in next) {
    return waiting(`${next.problem} ${survey.text}`.trimEnd());
  }
  const adopted = { ...next, record: { ...next.record, clusterUid: record.record.clusterUid } };
  const notYet = whyNotAdoptAuth(observed, survey);
  return notYet === undefined ? { kind: 'decided', ...adopted, resourceVersion } : waiting(notYet);
}

/** Returns the status message while the volumes are being read and no decision is needed yet. */
export function describeSurvey(observed: ObservedCluster): string | undefined {
  const plan = planOldData(observed);
  return plan.kind === 'surveying' ? plan.message : undefined;
}

/** Asks for a decision, unless all volumes may still turn out to be empty, as they are after an aborted migration. */
function awaitDecision(observed: ObservedCluster, survey: Survey): OldDataPlan {
  const { found, unreadable, unreported, isComplete, text } = survey;
  if (found.length > 0 || unreadable.length > 0 || isComplete) {
    return waiting(
      `${text} ${describeAuthOf(observed, survey)}To use the existing data, annotate the EtcdCluster ${observed.cluster.metadata.name} with ${ADOPT_ANNOTATION}=true. To quarantine the data and start empty, annotate it with ${DISCARD_ANNOTATION}=true.`,
    );
  }
  const stuck = observed.pods.find(({ name, problem }) => unreported.includes(name) && problem !== undefined);
  const remedy =
    stuck === undefined
      ? ''
      : ` ${podReport(observed, stuck)} If you do not need any data that its volume may hold, annotate the EtcdCluster with ${DISCARD_ANNOTATION}=true.`;
  return {
    kind: 'surveying',
    message:
      `Checking the existing volumes for old etcd data. If all are empty, the cluster continues automatically. ${text}${remedy}`.trimEnd(),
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

/**
 * Returns why the discard annotation cannot be applied. All data is quarantined, so a cluster ID must match all of it.
 */
function whyNotDiscard({ found, unreported, unreadable }: Survey, value: string): string | undefined {
  if (value === 'true') {
    return undefined;
  }
  const clusterId = etcdIdOfHex(value);
  if (clusterId === undefined) {
    return `The annotation ${DISCARD_ANNOTATION} has the invalid value "${value}". Set it to true or to a hexadecimal cluster ID.`;
  }
  const isAllThereIs =
    unreported.length === 0 &&
    unreadable.length === 0 &&
    found.every(({ data }) => data.clusterId === clusterId);
  return isAllThereIs
    ? undefined
    : `Discarding would quarantine the data on all volumes, which may include more than the data of cluster ${clusterId}. To discard all data, set ${DISCARD_ANNOTATION}=true.`;
}

function unformedRecord({ clusterUid, generation, maxLearners }: BlockedRecord): UnformedRecord {
  return { phase: 'Unformed', clusterUid, generation, maxLearners };
}

function waiting(message: string): OldDataPlan {
  return { kind: 'waiting', message };
}
