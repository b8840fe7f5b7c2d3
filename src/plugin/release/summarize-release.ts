/** Computes the status and the problems of a release of the etcd chart, which has no operator to do so. */

import type { LiveObject, StatefulSet } from '../../adapters/kube/kubernetes-models.ts';
import { asExternalReason } from '../../api/condition-reasons.ts';
import type { ClusterPhase, MemberStatus } from '../../api/types/cluster-status.ts';
import type { EtcdClusterSpec } from '../../api/types/etcd-cluster.ts';
import { formationOf } from '../../cluster/members/cluster-formation-state.ts';
import {
  findQuorumLossReport,
  isMajorityDataGone,
  QUORUM_CAN_RETURN,
  survivorsOf,
  unknownDataAdvice,
} from '../../cluster/members/detect-quorum-loss.ts';
import { membershipOf } from '../../cluster/members/last-known-member-list.ts';
import { lastStatus, servesClients } from '../../cluster/members/member-health.ts';
import { leaderOf, memberStatuses } from '../../cluster/members/member-statuses.ts';
import { hasOutdatedCa } from '../../model/agent-status.ts';
import { formatEtcdVersion } from '../../model/etcd-version.ts';
import { chooseSurvivor, NEWEST, rivalsOf } from '../../model/surviving-member.ts';
import { portsOf, readChartAnnotation, readRollbackHold } from '../../resources/chart-annotation.ts';
import {
  isAgentWarningReason,
  isNoQuorumReason,
  needsManualIntervention,
} from '../../resources/diagnosis/classify-agent-reasons.ts';
import { restoreInEffect } from '../../resources/read/active-restore.ts';
import type { AgentReport, ObservedCluster, ObservedRecord } from '../../resources/read/observed-cluster.ts';
import { readStatefulSet } from '../../resources/read/parse-kubernetes-objects.ts';
import { timestampOf } from '../../runtime/timestamp.ts';
import type {
  ClusterProblem,
  InspectedCluster,
  InspectedPod,
  ReleaseJob,
} from '../inspect/observed-cluster-state.ts';
import type { AgentAnswer } from '../inspect/query-agents.ts';

/** `answer` is undefined if the agent cannot be queried, because its Pod has no address or its node is lost. */
type QueriedPod = InspectedPod & { readonly answer: AgentAnswer | undefined };

export type ReleaseSummaryInput = {
  readonly name: string;
  readonly namespace: string;
  readonly nowMs: number;
  /** Undefined until the hook of the first installation has succeeded. */
  readonly set: LiveObject<StatefulSet> | undefined;
  readonly record: ObservedRecord;
  readonly pods: readonly QueriedPod[];
  readonly jobs: readonly ReleaseJob[];
};

/** The same period as in the alert EtcdCertificateExpiring. */
const EXPIRY_WARNING_MS = 7 * 86_400_000;

export function summarizeRelease(facts: ReleaseSummaryInput): InspectedCluster {
  const { name, namespace, set, jobs } = facts;
  const observed = observedClusterOf(facts);
  const members = memberStatuses(observed);
  const problems = findProblems(facts, observed, members);
  const [agentsUnread] = facts.pods.flatMap(({ answer }) =>
    answer && 'why' in answer && answer.isDenied ? answer.why : [],
  );

  const [first] = problems;
  const message = first
    ? `${first.member ? `${first.member}: ` : ''}${first.message}`
    : agentsUnread && `The status of the agents could not be read: ${agentsUnread}`;
  const [version] = members
    .flatMap((row) => row.version ?? [])
    .toSorted((a, b) => a.localeCompare(b, 'en', { numeric: true }));
  const target = observed.statefulSet?.templateVersion;
  const leader = leaderOf(observed).name;

  const annotation = readChartAnnotation(set);
  const scheme = annotation?.security.startsWith('tls-') ? 'https' : 'http';
  const status = {
    phase: phaseOf(observed),
    members,
    clientEndpoints:
      set === undefined ? [] : [`${scheme}://${name}.${namespace}.svc:${portsOf(annotation).service}`],
    ...(message === undefined ? {} : { message }),
    ...(leader === undefined ? {} : { leader }),
    ...(version === undefined ? {} : { version: `v${version}` }),
    ...(target === undefined ? {} : { targetVersion: `v${formatEtcdVersion(target)}` }),
  };

  return {
    cluster: { ...observed.cluster, status },
    specChangedAtMs: undefined,
    // A Pod can stay ready although its member does not serve, for example with an expired certificate.
    pods: facts.pods.map(({ answer: _, ...pod }) => ({
      ...pod,
      ready: members.some((row) => row.name === pod.name && row.ready),
    })),
    release: { problems, agentsUnread, jobs, mayRequireAuth: annotation?.security !== 'none' },
  };
}

function observedClusterOf({
  name,
  namespace,
  nowMs,
  set,
  record,
  pods,
}: ReleaseSummaryInput): ObservedCluster {
  const statefulSet = readStatefulSet(set);
  const { creationTimestamp } = set?.metadata ?? {};
  const reportOf = ({ answer }: QueriedPod): AgentReport =>
    answer && 'status' in answer
      ? { kind: 'heard', status: answer.status, reportedAtMs: nowMs, reachable: true }
      : { kind: 'never' };
  return {
    nowMs,
    cluster: {
      apiVersion: 'etcd.etcd.io/v1alpha1',
      kind: 'EtcdCluster',
      metadata: { name, namespace, ...(creationTimestamp === undefined ? {} : { creationTimestamp }) },
      spec: { size: statefulSet?.replicas ?? 0, ...certificateSourceOf(set) },
    },
    statefulSet,
    pods: pods.map((pod) => ({ ...pod, agent: reportOf(pod) })),
    claims: [],
    record,
  };
}

/** Returns the source of the server certificate in the terms of a spec, from which the command to renew it is built. */
function certificateSourceOf(set: LiveObject<StatefulSet> | undefined): Pick<EtcdClusterSpec, 'security'> {
  const security = readChartAnnotation(set)?.security;
  if (security === 'tls-cert-manager') {
    return { security: { tls: { issuerRef: { name: '' } } } };
  }
  const volume = set?.spec?.template.spec?.volumes?.find(({ name }) => name === 'tls-client');
  const certificateSecret =
    security === 'tls-secret' ? volume?.projected?.sources?.[0]?.secret?.name : undefined;
  return certificateSecret === undefined ? {} : { security: { tls: { certificateSecret } } };
}

function phaseOf(observed: ObservedCluster): ClusterPhase {
  const { statefulSet, pods } = observed;
  const serving = pods.filter((pod) => servesClients(observed, pod)).length;
  if (restoreInEffect(observed) !== undefined) {
    return 'Restoring';
  }
  if (statefulSet?.replicas === 0) {
    return pods.length === 0 ? 'Stopped' : 'Scaling';
  }
  if (statefulSet === undefined || (formationOf(observed) !== 'Formed' && serving === 0)) {
    return 'Creating';
  }
  const { replicas, updateRevision } = statefulSet;
  if (pods.some(({ revision }) => revision !== (updateRevision ?? revision))) {
    return 'Upgrading';
  }
  if (serving === 0) {
    return 'Failed';
  }
  if ((membershipOf(observed).members.length || pods.length) !== replicas) {
    return 'Scaling';
  }
  return serving === replicas ? 'Running' : 'Recovering';
}

function findProblems(
  facts: ReleaseSummaryInput,
  observed: ObservedCluster,
  members: readonly MemberStatus[],
): readonly ClusterProblem[] {
  const expiring = findExpiringCertificates(observed);
  const jobProblems = facts.jobs.flatMap(findJobProblem);
  const isFormed = formationOf(observed) === 'Formed';
  return [
    ...expiring.filter(({ reason }) => reason === 'CertificateExpired'),
    // The members of a new cluster wait for the setup Job. Later, the setup Job waits for the members.
    ...(isFormed ? [] : jobProblems),
    ...findQuorumLoss(facts, observed, members),
    ...facts.pods.flatMap((pod) =>
      findMemberProblem(
        pod,
        members.find((row) => row.name === pod.name),
      ),
    ),
    ...findOutdatedCas(observed),
    ...findHeldRollback(facts),
    ...(isFormed ? jobProblems : []),
    ...expiring.filter(({ reason }) => reason !== 'CertificateExpired'),
  ];
}

/** Returns one problem for the certificate that expires first. All members mount the same Secrets. */
function findExpiringCertificates({ pods, nowMs }: ObservedCluster): readonly ClusterProblem[] {
  const [first] = pods
    .flatMap((pod) => lastStatus(pod)?.certificates ?? [])
    .toSorted((a, b) => Date.parse(a.notAfter) - Date.parse(b.notAfter));
  const untilMs = Date.parse(first?.notAfter ?? '');
  if (first === undefined || untilMs - nowMs >= EXPIRY_WARNING_MS) {
    return [];
  }
  const isExpired = untilMs < nowMs;
  const message = `The ${first.side === 'client' ? 'server' : first.side} certificate ${isExpired ? 'expired' : 'expires'} on ${timestampOf(untilMs)}. Renew the certificate in its Secret. Members reload it within two minutes.`;
  return [{ reason: isExpired ? 'CertificateExpired' : 'CertificateExpiring', message }];
}

function findOutdatedCas({ pods }: ObservedCluster): readonly ClusterProblem[] {
  const names = pods.filter((pod) => hasOutdatedCa(lastStatus(pod)?.certificates)).map(({ name }) => name);
  const message = `etcd has not loaded the renewed CA on ${names.join(', ')}, and will reject connections when the earlier CA expires. The members restart one at a time while the others are healthy. If they do not, the log of their agent says why.`;
  return names.length === 0 ? [] : [{ reason: 'CaNotLoaded', object: `pod/${names.at(-1)}`, message }];
}

function findHeldRollback({ set }: ReleaseSummaryInput): readonly ClusterProblem[] {
  const hold = readRollbackHold(set);
  const message = `etcd has not followed the last rollback, and keeps running with the values of revision ${hold?.served.revision}. A Pod cannot be replaced if the rollback has deleted an object that the Pod uses. To end this state, upgrade with values that etcd can follow. ${hold?.message}`;
  return hold?.isInEffect ? [{ reason: 'RollbackHeld', message }] : [];
}

function findQuorumLoss(
  facts: ReleaseSummaryInput,
  observed: ObservedCluster,
  members: readonly MemberStatus[],
): readonly ClusterProblem[] {
  const isLost =
    members.some(({ reason = '' }) => isNoQuorumReason(reason)) ||
    findQuorumLossReport(observed)?.damage !== undefined;
  if (!isLost || restoreInEffect(observed) !== undefined || members.some(({ ready }) => ready)) {
    return [];
  }

  const advice = isMajorityDataGone(observed)
    ? `If you can bring back the missing Pods and volumes, no data is lost. ${recoveryAdvice(facts, observed)}`
    : `${members.find(({ reason = '' }) => isNoQuorumReason(reason))?.message ?? ''} ${QUORUM_CAN_RETURN}`;
  const message = `No quorum of the members is available. ${advice.trim()}`;
  return [{ reason: 'NoQuorum', message }];
}

/** Helm does not record where a chart came from. Without a parent chart, the default is the path in the manual. */
function recoveryAdvice(
  { name, namespace, nowMs, set }: ReleaseSummaryInput,
  observed: ObservedCluster,
): string {
  const release = set?.metadata.annotations?.['meta.helm.sh/release-name'] ?? name;
  const { valuesKey, restore } = readChartAnnotation(set) ?? {};
  const survivors = survivorsOf(observed);
  const hasSurvivor = survivors.length > 0;
  const newest = chooseSurvivor(NEWEST, survivors);
  const rivals = newest === undefined ? [] : rivalsOf(newest, survivors).map((each) => each.name);
  // A recovery that might discard newer data must name its survivor.
  const survivor = newest !== undefined && rivals.length > 0 ? newest.name : NEWEST;
  const warning = rivals.length > 0 ? ` ${rivals.join(', ')} may have writes that ${survivor} lacks.` : '';

  // The empty values replace those of an earlier restore.
  const values = [
    `name=recover-${Math.floor(nowMs / 1_000)}`,
    `survivor=${hasSurvivor ? survivor : ''}`,
    'path=',
    'time=',
    'history=',
    ...(restore?.notAfter ? ['notAfter='] : []),
  ];
  const settings = values.map((value) => `${valuesKey === undefined ? '' : `${valuesKey}.`}restore.${value}`);
  const chart =
    valuesKey === undefined ? 'CHART:-manifests/charts/etcd' : 'CHART:?set it to the parent chart';
  const command = `helm --namespace ${namespace} upgrade ${release} "\${${chart}}" --reuse-values --set ${settings.join()}`;

  return hasSurvivor
    ? `Otherwise, recover from a surviving member; writes that it did not receive will be lost: \`${command}\`.${warning}`
    : [
        ...unknownDataAdvice(observed),
        `Otherwise, if the release has backups, restore the newest one; all later writes will be lost: \`${command}\`.`,
      ].join(' ');
}

function findMemberProblem(
  { name: member, answer, problem }: QueriedPod,
  row: MemberStatus | undefined,
): readonly ClusterProblem[] {
  if (answer && 'why' in answer && !answer.isDenied && problem === undefined) {
    return [
      { reason: 'AgentsSilent', member, message: `The status of the agent cannot be read (${answer.why}).` },
    ];
  }
  const { ready = false, reason = 'NotReady', message = 'The Pod is not ready.' } = row ?? {};
  if (ready && !needsManualIntervention(reason) && !isAgentWarningReason(reason)) {
    return [];
  }
  // One member without a quorum says nothing about the others.
  return [{ reason: isNoQuorumReason(reason) ? 'NotReady' : asExternalReason(reason), member, message }];
}

function findJobProblem({ name, state, detail }: ReleaseJob): readonly ClusterProblem[] {
  const remedy = /-setup-\w+$/.test(name)
    ? ' After you have fixed the cause, upgrade again to run another Job.'
    : '';
  const object = `job/${name}`;
  switch (state) {
    case 'backing-up':
      return [];
    case 'failed':
      return [{ reason: 'JobFailed', object, message: `Job ${name} failed. ${detail}${remedy}` }];
    case 'unfinished':
      return [{ reason: 'JobUnfinished', object, message: `Job ${name} has not finished. ${detail}` }];
  }
}
